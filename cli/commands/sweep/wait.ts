import type { Mesh, Sweep } from "../../client/client.ts";
import { note, present, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { describeEnd, parametersOf } from "../job/describe-job.ts";
import { describeSweep, shownValue } from "./describe-sweep.ts";
import { bestFirst } from "./find-sweep.ts";
import { awaitExport, exitCodeOfExport } from "../job/export-status.ts";

const TRIALS_SHOWN = 10;

/** Reports the sweep's progress until it has ended, and prints its best trials. Returns the exit code. */
export async function waitForSweep(
  cli: Cli,
  options: GlobalOptions,
  mesh: Mesh,
  id: number,
  watch: { readonly signal?: AbortSignal } = {},
): Promise<number> {
  await reportProgress(cli, mesh, mesh.watchSweep(id, watch));
  const read = () => mesh.sweep(id, { ranked: TRIALS_SHOWN });
  const sweep = await awaitExport(cli, await read(), read, watch.signal);
  const { jobs, more } = await mesh.jobs({ sweep: id, limit: TRIALS_SHOWN });
  const trials = (await bestFirst(mesh, sweep, jobs)).slice(0, TRIALS_SHOWN);
  await present(cli, options, sweep, () => describeSweep(sweep, trials));
  if (more > 0) note(cli, `To see all trials: gpumesh sweep show ${id} --limit all`);
  return sweep.stopped === "" && "succeeded" in sweep.trialsByState ? exitCodeOfExport(sweep) : EXIT.failed;
}

/** Notes each end of trials, and once a warning and a failure. */
async function reportProgress(cli: Cli, mesh: Mesh, sweeps: AsyncIterable<Sweep>): Promise<void> {
  let before = { done: -1, failed: 0, warning: "" };
  for await (const { id, trials, trialsByState, ended, warning = "" } of sweeps) {
    const { succeeded = 0, failed = 0, cancelled = 0 } = trialsByState;
    const done = succeeded + failed + cancelled;
    if (done !== before.done && !ended)
      note(
        cli,
        `${done} of ${trials} trials ended${failed > 0 ? ` (${failed} failed)` : ""}${await describeBest(mesh, id)}`,
      );
    if (warning !== "" && before.warning === "") note(cli, `warning: ${warning}`);
    if (failed > 0 && before.failed === 0)
      for (const job of (await mesh.jobs({ sweep: id, states: ["failed"], limit: 1 })).jobs)
        note(cli, `${describeEnd(job)}\nTo see its output: gpumesh job logs ${job.id}`);
    before = { done, failed, warning };
  }
}

async function describeBest(mesh: Mesh, id: number): Promise<string> {
  const [best] = (await mesh.sweep(id, { ranked: 1 })).ranking;
  return best === undefined
    ? ""
    : `; best so far: ${shownValue(best.trial)} (job ${best.jobId}, ${parametersOf(best)})`;
}
