import type { Command } from "commander";
import { isUrl } from "../model/job/locate-path.ts";
import { CliError, EXIT } from "./exit-code.ts";

const PATH_NAME = /^(?:dir|directory|files?|folder|path)$/;

/** Throws for a URL in any option or argument that the command's help calls a file or a folder. */
export function refuseUrlsAsPaths(command: Command): void {
  for (const option of command.options)
    if (PATH_NAME.test(/<(\w+)/.exec(option.flags)?.[1] ?? ""))
      refuseUrl(`--${option.name()}`, command.getOptionValue(option.attributeName()));
  for (const [index, argument] of command.registeredArguments.entries())
    if (PATH_NAME.test(argument.name())) refuseUrl(`the ${argument.name()}`, command.processedArgs[index]);
}

function refuseUrl(name: string, value: unknown): void {
  for (const word of [value].flat())
    if (typeof word === "string" && isUrl(word))
      throw new CliError(
        `${name} ${word}: give a path, not a URL. Jobs reach a bucket as a volume: see docs/jobs/volumes.md`,
        EXIT.usage,
      );
}
