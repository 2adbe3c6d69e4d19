import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";

/** The parser of an option whose values add up. */
export function collect(value: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, value];
}

/**
 * Warns when a repeated option loses a value, in any command of the program. It is no error, because aliases and scripts
 * override options this way. The warning leaves out the values, which may be secret.
 */
export function warnOfRepeatedOptions(program: Command, warn: (message: string) => void): void {
  const firstUses = new Map<string, { readonly command: Command; readonly text: string }>();
  const warned = new Set<string>();
  const check = (command: Command, option: Option, text: string): void => {
    const name = option.name();
    const first = firstUses.get(name) ?? { command, text };
    firstUses.set(name, first);
    if (first.text === text || warned.has(name) || addsUp(command, option, text)) return;
    warned.add(name);
    // As in commander's `optsWithGlobals`.
    const used = first.command === command ? "the last one" : "the one before the command";
    warn(`warning: --${name} takes one value, but got several: using ${used}`);
  };
  const watch = (command: Command): void => {
    for (const option of command.options)
      command.on(`option:${option.name()}`, (text?: string | null) => {
        if (typeof text === "string" && !option.negate) check(command, option, text);
      });
    command.commands.forEach(watch);
  };
  watch(program);
}

/** Whether the option holds more than its last text alone would give. */
function addsUp(command: Command, option: Option, text: string): boolean {
  if (option.variadic) return true;
  const alone: unknown = option.parseArg ? option.parseArg(text, option.defaultValue) : text;
  return !isDeepStrictEqual(command.getOptionValue(option.attributeName()), alone);
}
