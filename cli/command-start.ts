import type { Command } from "commander";
import { shellWord } from "../model/text/shell-word.ts";
import { CliError, EXIT } from "./exit-code.ts";

const BOOLEAN = /^(?:true|false|yes|no|on|off|[01])$/i;

/**
 * The first word that is no option begins a job's command, so a stray value of an option takes the place of the program. Throws for
 * a switch's value before `--`. Returns a warning if the command may begin too early; null if not.
 */
export function checkCommandStart(command: Command, argv: readonly string[]): string | null {
  const position = command.registeredArguments.findIndex((one) => one.name() === "command" && one.variadic);
  const words = position === -1 ? [] : command.args.slice(position);
  const dashes = argv.indexOf("--");
  const [first] = words;
  if (first === undefined || (dashes !== -1 && words.length < argv.length - dashes)) return null;
  const flag = argv[argv.findIndex((word, nth) => word === first && isSwitch(command, argv[nth - 1])) - 1];
  if (flag !== undefined && BOOLEAN.test(first) && words.length > 1) {
    const fault = `${flag} takes no value, so ${first} would be the job's command: leave out ${first}`;
    if (dashes !== -1) throw new CliError(`${fault}, or both words to switch it off`, EXIT.usage);
    return `warning: ${fault.replace("would be", "is")}`;
  }
  if (dashes === -1) return null;
  const word = shellWord(first);
  return `warning: the command begins at ${word}, not after --. If ${word} belongs to an option, quote that option's value; otherwise put -- before it`;
}

function isSwitch({ options }: Command, word: string | undefined): boolean {
  return word !== undefined && options.some((one) => !one.required && [one.long, one.short].includes(word));
}
