import type { Mesh, Sweep } from "../../client/client.ts";
import { note, present, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { describeEnd } from "../job/describe-job.ts";
import { describeProgress, describeSweep } from "./describe-sweep.ts";
import { bestFirst } from "./find-sweep.ts";

const TRIALS_SHOWN = 10;

/** Reports the sweep's progress until it has ended, and prints its best trials. Returns the exit code. */
export async function waitForSweep(
  cli: Cli,
  options: GlobalOptions,
  mesh: Mesh,
  id: number,
  watch: { readonly signal?: AbortSignal } = {},
): Promise<number> {
  const said = new Map<string, string>();
  const noteChange = (subject: string, text = ""): void => {
    if (text !== "" && said.get(subject) !== text) note(cli, `${subject}: ${text}`);
    said.set(subject, text);
  };
  let failure = "";
  for await (const sweep of mesh.watchSweep(id, watch)) {
    if (!sweep.ended) noteChange("trials", describeProgress(sweep));
    noteChange("warning", sweep.warning);
    noteChange("a trial failed", (failure ||= await describeFailure(mesh, sweep)));
  }
  const sweep = await mesh.sweep(id, { ranked: TRIALS_SHOWN });
  const { jobs, more } = await mesh.jobs({ sweep: id, limit: TRIALS_SHOWN });
  const trials = (await bestFirst(mesh, sweep, jobs)).slice(0, TRIALS_SHOWN);
  await present(cli, options, sweep, () => describeSweep(sweep, trials));
  if (more > 0) note(cli, `To see all trials: gpumesh sweep show ${id} --limit all`);
  return sweep.stopped === "" && "succeeded" in sweep.trialsByState ? EXIT.ok : EXIT.failed;
}

/** Empty if no trial has failed. */
async function describeFailure(mesh: Mesh, { id, trialsByState }: Sweep): Promise<string> {
  if (!("failed" in trialsByState)) return "";
  const [job] = (await mesh.jobs({ sweep: id, states: ["failed"], limit: 1 })).jobs;
  return job === undefined ? "" : `${describeEnd(job)}\nTo see its output: gpumesh job logs ${job.id}`;
}
