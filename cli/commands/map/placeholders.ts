import { shellWord } from "../../../model/text/shell-word.ts";
import { CliError, EXIT } from "../../exit-code.ts";

const ITEMS = "{items}";
const RUN = "{run}";
const RUN_VALUE = "${GPUMESH_MAP_RUN}";
const SHELL_WORD = /(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s\\'";&|<>()])+/gs;

/** The shell line that gets the items as its arguments, so that no shell ever parses their names. */
export function fillPlaceholders(words: readonly string[]): string {
  const line = words.length === 1 ? words.join("") : words.map(shellWord).join(" ");
  if (!line.includes(ITEMS))
    throw new CliError(
      `the command has no ${ITEMS}: put it where the items go, as in: python score.py ${ITEMS}`,
      EXIT.usage,
    );
  return line.replaceAll(SHELL_WORD, (word) => {
    if (/^(["']?)\{items\}\1$/.test(word)) return '"$@"';
    if (word.includes(ITEMS))
      throw new CliError(
        `${word}: ${ITEMS} becomes many arguments, so it must be a separate word; to use shell syntax, quote the whole command: -- 'cat ${ITEMS} | wc'`,
        EXIT.usage,
      );
    return word.replaceAll(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\\'"]+/gs, (piece) =>
      piece.replaceAll(RUN, () => (piece.startsWith("'") ? `'${RUN_VALUE}'` : RUN_VALUE)),
    );
  });
}
