// Creates elements, formats numbers, and schedules painting.

const root = document.documentElement;
root.dataset.script = "1";
window.addEventListener("error", (event) => {
  // Chromium reports a layout that takes two frames as an error; nothing is wrong then.
  if (!String(event.message).startsWith("ResizeObserver loop")) root.dataset.error = String(event.message);
});

const $ = (id) => document.getElementById(id);

const STATES = {
  idle: "Idle", travel: "Travelling", work: "Working", to_charger: "Going to a charger",
  charging: "Charging", broken: "Out of order", cut_off: "Cut off",
};
const PRIORITIES = ["critical", "high", "normal", "low"];

const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
const clamp = (value, low, high) => Math.min(Math.max(value, low), high);
const plural = (count, one, many = `${one}s`) => `${count} ${count === 1 ? one : many}`;

const painters = [];
let asked = false;

function paint() {
  asked = false;
  for (const painter of painters) painter();
}

function changed() {
  if (asked) return;
  asked = true;
  requestAnimationFrame(paint);
}

// An element with attributes and children. Text always goes in as text, never as HTML.
function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (name === "click") element.onclick = value;
    else if (name === "swatch") element.style.setProperty("--swatch", `var(--${value})`);
    else if (name === "share") element.style.width = `${value * 100}%`;
    else if (name === "rise") element.style.height = `${value * 100}%`;
    else element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...children.flat().filter((child) => child !== null && child !== undefined));
  return element;
}

const link = (text, click, attributes = {}) => el("button", { type: "button", class: "link", click, ...attributes }, text);
const swatch = (colour, shape = "") => el("span", { class: `swatch ${shape}`, swatch: colour, "aria-hidden": "true" });

// A length of time in words that a person would use.
function span(seconds) {
  if (seconds < 60) return `${number(seconds)} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`;
  return `${Math.floor(seconds / 3600)} h ${Math.floor((seconds % 3600) / 60)} min`;
}

function number(value) {
  if (value === null || !Number.isFinite(value)) return "–";
  const size = Math.abs(value);
  const digits = size >= 1000 ? 0 : size >= 0.1 || size === 0 ? 1 : size >= 0.01 ? 2 : 3;
  const [whole, part] = size.toFixed(digits).split(".");
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, "\u202f");
  return `${value < 0 ? "−" : ""}${grouped}${part === undefined ? "" : `.${part}`}`;
}

// A cost, in the unit of the fleet's objective.
const points = (cost) => `${number(cost)} points`;
const count = (value) => number(value).replace(/\.0$/, "");
