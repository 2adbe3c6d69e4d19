import { send } from "../../runtime/streams.ts";
import type { Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";

/** For the file name `-`: writes the bytes to stdout, and nothing else. Returns the exit code. */
export async function writeToStdout({ stdout }: Cli, bytes: Uint8Array): Promise<number> {
  if ("isTTY" in stdout && stdout.isTTY === true)
    throw new CliError(
      "cannot write binary data to a terminal: redirect stdout, or give a file name instead of -",
      EXIT.usage,
    );
  await send(stdout, bytes);
  return EXIT.ok;
}
