import { send } from "../../runtime/streams.ts";
import type { Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";

/** For the file name `-`: writes the bytes to stdout, and nothing else. Returns the exit code. */
export async function writeToStdout({ stdout }: Cli, bytes: Uint8Array): Promise<number> {
  if ("isTTY" in stdout && stdout.isTTY === true)
    throw new CliError("- writes binary data to stdout: redirect it, or name a file", EXIT.usage);
  await send(stdout, bytes);
  return EXIT.ok;
}
