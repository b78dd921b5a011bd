import js from "@eslint/js";
import globals from "globals";

// The web page and the reports run in a browser. Tests run in Node.js, and send functions to a browser.
export default [js.configs.recommended, { languageOptions: { globals: { ...globals.browser, ...globals.node } } }];
