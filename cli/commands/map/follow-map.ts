import { text } from "node:stream/consumers";
import { errorMessage } from "../../../runtime/errors.ts";
import { FAILED_ITEMS_NAME } from "../../../model/job/items.ts";
import { note, present, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { EXIT, exitCodeOfJob } from "../../exit-code.ts";
import { describeEnd, jobName } from "../job/describe-job.ts";
import { reportStateChanges } from "../job/report-state.ts";
import { describeItems } from "./describe-items.ts";
import { awaitExport, exitCodeOfExport } from "../job/export-status.ts";

const PROGRESS_EVERY_MS = 2_000;
const NAMED_MAX = 10;

/** Shows the progress of a map until it has ended, and then its failures. Ctrl-C cancels it. */
export async function followMap(
  cli: Cli,
  options: GlobalOptions & { readonly maxFailures?: string },
  mesh: Mesh,
  id: number,
): Promise<number> {
  note(cli, `job ${id} is submitted; Ctrl-C cancels it`);
  const job = await showProgress(cli, mesh, id);
  if (job === null) {
    await mesh.cancel(id);
    note(cli, `\njob ${id} is cancelled. To fetch the outputs so far: gpumesh job files get ${id}`);
    return EXIT.interrupted;
  }
  const items = job.array?.items;
  const isClean = job.state === "succeeded" && items?.failed === 0;
  if (job.state !== "succeeded") note(cli, describeEnd(job));
  if (items) note(cli, describeItems(items));
  if (!isClean) {
    await noteFailures(cli, mesh, id);
    const left = items ? items.total - items.done - items.failed : 0;
    note(
      cli,
      `${left > 0 ? `${left} left. ` : ""}To run the incomplete batches again: gpumesh job rerun ${id} --failed`,
    );
  }
  note(
    cli,
    `To fetch the outputs${items?.failed ? ` and ${FAILED_ITEMS_NAME}` : ""}: gpumesh job files get ${id}`,
  );
  const exported = await awaitExport(cli, job, () => mesh.job(id));
  await present(cli, options, exported, () => "");
  return exitCodeOfJob(job) || exitCodeOfExport(exported);
}

/** Returns the ended map, or null after Ctrl-C. */
async function showProgress(cli: Cli, mesh: Mesh, id: number): Promise<Job | null> {
  const left = new AbortController();
  const release = cli.onInterrupt(() => left.abort());
  let [line, shown] = ["", ""];
  const timer = setInterval(() => {
    if (line !== shown) note(cli, line);
    shown = line;
  }, PROGRESS_EVERY_MS);
  try {
    return await reportStateChanges(cli, mesh, id, left.signal, ({ array }) => {
      if (array?.items) line = describeItems(array.items);
      return false;
    });
  } catch (error) {
    if (left.signal.aborted) return null;
    throw error;
  } finally {
    clearInterval(timer);
    release();
  }
}

/** Names the first failed task, and the first failed items. */
async function noteFailures(cli: Cli, mesh: Mesh, id: number): Promise<void> {
  const tasks = (await mesh.jobs({ array: id, states: ["succeeded", "failed"] })).jobs.toReversed();
  const failed = tasks.find(({ state }) => state === "failed");
  if (failed !== undefined) note(cli, describeEnd(failed));
  let left = NAMED_MAX;
  for (const task of tasks.filter(({ member }) => member?.failedItems).slice(0, NAMED_MAX)) {
    const file = { node: task.attempts.at(-1)?.parts[0]?.node ?? "", path: `work/${FAILED_ITEMS_NAME}` };
    const list = await text(mesh.readJobFile(task.id, file)).catch(
      (error: unknown) => `unknown, since ${errorMessage(error)}\n`,
    );
    for (const item of list.split("\n").slice(0, -1)) {
      if (left-- === 0) return;
      note(cli, `  failed: ${item} (gpumesh job logs ${jobName(task)})`);
    }
  }
}
