import { defineConfig, type OxlintOverride } from "oxlint";
import { filesOf, importPatterns } from "./test/tidy/layer-lint.ts";
import { IMPURE_GLOBALS, IMPURE_METHODS, layers, type Layer } from "./test/tidy/layers.ts";

export default defineConfig({
  options: { typeAware: true, denyWarnings: true, reportUnusedDisableDirectives: "error" },
  plugins: ["typescript", "import", "unicorn", "oxc", "promise"],
  categories: { correctness: "error", suspicious: "error" },
  ignorePatterns: ["proto/gen/**", "migration/generated/*.js"],
  rules: {
    eqeqeq: "error",
    "import/no-cycle": "error",
    "import/no-default-export": "error",
    "no-console": "error",
    "no-param-reassign": "error",
    "no-var": "error",
    "prefer-const": "error",
    "typescript/consistent-type-imports": "error",
    "typescript/no-explicit-any": "error",
    "typescript/no-misused-promises": "error",
    "typescript/no-non-null-assertion": "error",
    "typescript/no-unsafe-assignment": "error",
    "typescript/no-unsafe-return": "error",
    "typescript/only-throw-error": "error",
    "typescript/prefer-readonly": "error",
    "typescript/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
    "typescript/use-unknown-in-catch-callback-variable": "error",
    "unicorn/prefer-node-protocol": "error",

    // Rules of the two categories that do not fit: fast-check is called as fc.x, a branded id is made by a cast, a
    // function may stand where it is used, gRPC handlers answer through a callback, and the compiler already demands a
    // return on every path.
    "import/no-named-as-default-member": "off",
    "import/no-unassigned-import": "off",
    "no-shadow": "off",
    "no-unmodified-loop-condition": "off",
    "promise/always-return": "off",
    "promise/no-callback-in-promise": "off",
    "typescript/consistent-return": "off",
    "typescript/no-unsafe-type-assertion": "off",
    "unicorn/consistent-function-scoping": "off",
    // It takes a BroadcastChannel for a window. Only a window has a target origin.
    "unicorn/require-post-message-target-origin": "off",
    // Tests cast their stand-ins, and `void` makes a short callback return nothing.
    "typescript/no-meaningless-void-operator": "off",
    "typescript/no-unsafe-class-instance-assignment": "off",
    "typescript/no-unsafe-never": "off",
  },
  overrides: [
    ...layers.map(layerRules),
    ...layers.filter(({ pure }) => pure).map(purityRules),
    { files: ["cli/**", "test/**", "examples/**"], rules: { "no-console": "off" } },
    {
      files: ["cli/commands/**", "cli/output/**"],
      // An upload has its own process.
      excludeFiles: ["**/*.{test,fixture}.ts", "cli/commands/submit/code/git-checkout.ts"],
      rules: {
        "no-restricted-properties": [
          "error",
          ...["cwd", "chdir", "env"].map((property) => ({
            object: "process",
            property,
            message: "Take it from Cli: in the agent, the process is not the caller's.",
          })),
        ],
      },
    },
    { files: ["*.config.ts", "site/.vitepress/**"], rules: { "import/no-default-export": "off" } },
    {
      // Plain JavaScript has no types to be safe with.
      files: ["**/*.{js,mjs}"],
      rules: { "typescript/no-unsafe-assignment": "off", "typescript/no-unsafe-return": "off" },
    },
    {
      // The type of a vitest matcher is any.
      files: ["**/*.{test,fixture}.ts"],
      rules: { "typescript/no-non-null-assertion": "off", "typescript/no-unsafe-assignment": "off" },
    },
  ],
});

/** `purityRules` narrows these again for the source of a pure layer. */
function layerRules(layer: Layer): OxlintOverride {
  const mayImport = [...layer.mayImport, ...(layer.testsMayImport ?? [])];
  return {
    files: filesOf(layer),
    rules: {
      "no-restricted-imports": ["error", { patterns: [...importPatterns({ ...layer, mayImport }, layers)] }],
    },
  };
}

function purityRules(layer: Layer): OxlintOverride {
  const builtins = { regex: "^node:", message: "Pure code takes what it would read as an argument." };
  return {
    files: filesOf(layer),
    excludeFiles: ["**/*.{test,fixture}.ts"],
    rules: {
      "no-restricted-imports": ["error", { patterns: [builtins, ...importPatterns(layer, layers)] }],
      "no-restricted-globals": ["error", ...IMPURE_GLOBALS],
      "no-restricted-properties": [
        "error",
        { object: "Math", property: "random", message: "Take a seed as an argument." },
        ...IMPURE_METHODS.map((property) => ({ property, message: "Its answer depends on the machine." })),
      ],
    },
  };
}
