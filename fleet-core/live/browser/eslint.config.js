const globals = require("globals");

const html = ["innerHTML", "outerHTML", "insertAdjacentHTML"].map((property) => ({ property, message: "Users' text must stay text: use el()." }));

module.exports = [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: globals.browser }, rules: { eqeqeq: "error", "prefer-const": "error", "no-restricted-properties": ["error", ...html] } },
  { ignores: ["*.page.js"], languageOptions: { globals: globals.node } },
];
