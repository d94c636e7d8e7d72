// The system's theme, unless the reader chose another.
const THEMES = { system: "System", light: "Light", dark: "Dark" };
const darkSystem = window.matchMedia("(prefers-color-scheme: dark)");
let theme = "system";

function setTheme(name, keep) {
  theme = THEMES[name] ? name : "system";
  root.dataset.theme = theme === "system" ? (darkSystem.matches ? "dark" : "light") : theme;
  $("theme").querySelector("span").textContent = `Theme: ${THEMES[theme].toLowerCase()}`;
  $("theme").setAttribute("aria-label", `Theme: ${THEMES[theme].toLowerCase()}`);
  readColours();
  changed();
  if (keep) remember(theme);
}

// Storage may be switched off for local files.
function remember(value) {
  try {
    if (value === undefined) return localStorage.getItem("fleet-theme");
    localStorage.setItem("fleet-theme", value);
  } catch { /* The choice then lasts as long as the page. */ }
  return null;
}

function startTheme() {
  setTheme(remember() ?? "system");
  darkSystem.addEventListener("change", () => setTheme(theme));
  $("theme").addEventListener("click", () => {
    const names = Object.keys(THEMES);
    setTheme(names[(names.indexOf(theme) + 1) % names.length], true);
  });
}
