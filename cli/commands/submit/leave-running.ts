import type { Job, Mesh } from "../../client/client.ts";
import { note, present, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { describeRequest } from "../job/describe-request.ts";
import { describeLaterEdits } from "../job/later-edits.ts";

/** Prints the number of a job that was just submitted, the next commands to try, and why it waits, if it does. */
export async function leaveRunning(
  cli: Cli,
  options: GlobalOptions,
  mesh: Mesh,
  jobId: number,
): Promise<number> {
  await present(cli, options, { jobId, faults: [] }, () => `${jobId}\n`);
  const job = await soonAfter(mesh, jobId);
  const lines = [job && describeRequest(job), usefulCommands(jobId, job?.array ?? null)];
  if (options.output === "table") note(cli, lines.filter(Boolean).join("\n"));
  if (job?.state === "queued" && job.reason !== "")
    note(cli, [`\njob ${jobId} waits: ${job.reason}`, ...describeLaterEdits(job)].join("\n"));
  return EXIT.ok;
}

/** In an array, each member has its own output. */
function usefulCommands(jobId: number, array: Job["array"]): string {
  const withOutput = array === null ? jobId : `${jobId}_${Number.parseInt(array.indexes, 10)}`;
  return [
    "Useful commands:",
    `  to follow its output   gpumesh job logs -f ${withOutput}`,
    `  to see its state       gpumesh job show ${jobId}`,
    `  to wait for its end    gpumesh job wait ${jobId}`,
    `  to end it              gpumesh job cancel ${jobId}`,
  ].join("\n");
}

/** A job that fits leaves the queue within this time. If it is still queued then, it waits for something. */
const PLACEMENT_MS = 500;
/** Enough for a distant or busy mesh. */
const FIRST_STATUS_MS = 5_000;

/**
 * The job `PLACEMENT_MS` after its first status, or as soon as it has left the queue or is known to wait. Null if it
 * cannot be read.
 */
async function soonAfter(mesh: Mesh, jobId: number): Promise<Job | null> {
  let newest: Job | null = null;
  const over = new AbortController();
  let timer = setTimeout(() => over.abort(), FIRST_STATUS_MS);
  try {
    for await (const job of mesh.watch(jobId, { signal: over.signal })) {
      if (newest === null) {
        clearTimeout(timer);
        timer = setTimeout(() => over.abort(), PLACEMENT_MS);
      }
      newest = job;
      const mayFit = job.wait === null ? job.reason === "" : job.wait.nodesAvailable >= job.wait.nodesNeeded;
      if (job.state !== "queued" || !mayFit) break;
    }
  } catch {
    // The time is over, or the job could not be read. It is queued in both cases.
  }
  clearTimeout(timer);
  return newest;
}
