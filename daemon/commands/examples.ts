/** The end of a command's help. Each line is what a user types after `gpumesh`. */
export function formatExamples(...lines: readonly string[]): string {
  return ["", "Examples:", ...lines.map((line) => `  $ gpumesh ${line}`)].join("\n");
}
