import type { SubmittedSweep, SweepOptions } from "../../client/client.ts";
import { note, present, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";

/** Prints the number of a sweep that was just submitted, and the next command. */
export async function leaveSweep(
  cli: Cli,
  options: GlobalOptions,
  { jobId, wasThere }: Extract<SubmittedSweep, { readonly kind: "submitted" }>,
): Promise<number> {
  await present(cli, options, { sweepId: jobId, wasThere, jobId, faults: [] }, () => `${jobId}\n`);
  if (options.output === "table") note(cli, `To see its progress: gpumesh sweep show ${jobId}`);
  return EXIT.ok;
}

export function noteSweepEnvironment(cli: Cli, { pythonEnvironment }: SweepOptions): void {
  if (pythonEnvironment !== undefined)
    note(cli, `the trials use your environment ${pythonEnvironment.prefix}`);
}
