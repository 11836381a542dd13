// The rules of '.ci/lint js'. Paths start at the top of the repository.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";

const pages = "harness/src/main/resources/**/*.js";

export default defineConfig(
  js.configs.recommended,
  // A page joins its scripts into one scope. Each script names what it shares in the comments "global" and "exported".
  { files: [pages], languageOptions: { sourceType: "script", globals: globals.browser } },
  { ignores: [pages, ".ci/**"], languageOptions: { sourceType: "commonjs", globals: globals.node } },
);
