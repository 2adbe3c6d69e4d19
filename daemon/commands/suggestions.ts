import type { Command } from "commander";
import { findMisspelt } from "../../model/text/spelling.ts";

/** Commander suggests any name that is spelt alike, such as `--gpus` for `--cpus`. This keeps only those for a slip of the hand. */
export function dropFarSuggestions(command: Command): void {
  command.configureOutput({
    outputError: (text, write) =>
      write(
        text.replace(
          /(?<='([^']*)')\n\(Did you mean (?:one of )?(.*)\?\)/,
          (_, typed: string, names: string) => {
            const meant = findMisspelt(typed, names.split(", "));
            return meant === undefined ? "" : `\nDid you mean ${meant}?`;
          },
        ),
      ),
  });
  command.commands.forEach(dropFarSuggestions);
}
