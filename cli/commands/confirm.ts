import { createInterface } from "node:readline/promises";
import { note, type Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";

/** Throws with `otherwise` unless the user agrees. For commands that have `--yes`. */
export async function confirm(cli: Cli, question: string, otherwise: string): Promise<void> {
  note(cli, `${question} (y/N)`);
  const lines = createInterface({ input: cli.stdin });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (!/^y(?:es)?$/i.test(value?.trim() ?? ""))
    throw new CliError(`${otherwise}; to skip the confirmation, add --yes`, EXIT.failed);
}
