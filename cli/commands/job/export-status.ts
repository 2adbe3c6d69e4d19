import { setTimeout } from "node:timers/promises";
import { span } from "../../../model/text/span.ts";
import { note, type Cli } from "../../cli.ts";
import type { Job } from "../../client/client.ts";
import { EXIT } from "../../exit-code.ts";

const POLL_MS = 500;

/** The rows of `job show` on the job's export. */
export function exportFacts(job: Job): Readonly<Record<string, string>> {
  if (!job.export) return {};
  const { url, everyMs, checkpoint, results, pending, stopped } = job.export;
  const copies = [checkpoint, results, pending && !stopped && "more is under way"].filter(Boolean).join(", ");
  return {
    export: `${url}${job.checkpoint?.directory ? `, a checkpoint every ${span(everyMs)}` : ""}`,
    exported: `${copies || (job.array ? "see its tasks" : "nothing yet")}\n${describeExportProblem(job)}`,
  };
}

/** A job, an array or a sweep. */
type Exported = Pick<Job, "id" | "export"> & { readonly state?: string };

export function describeExportProblem({ export: status, state = "" }: Exported): string {
  // Any other problem is an outage that has come since.
  if (status?.failure?.includes(status.problem)) return `warning: ${status.failure}`;
  const isTried = status?.pending === true || ["queued", "starting", "running"].includes(state);
  return status?.problem && isTried
    ? `warning: the export fails, and is tried again; the mesh keeps the files: ${status.problem}`
    : "";
}

/**
 * A script may delete the mesh next, so this returns only when the ended jobs' files are in their bucket, or cannot get
 * there without a repair. `exitCodeOfExport` tells which.
 */
export async function awaitExport<Subject extends Exported>(
  cli: Cli,
  ended: Subject,
  read: () => Promise<Subject>,
  signal?: AbortSignal,
): Promise<Subject> {
  let [subject, told] = [ended, ""];
  while (subject.export?.pending && !subject.export.stopped) {
    const text =
      describeExportProblem(subject) || `job ${subject.id} is being exported; that goes on after Ctrl-C`;
    if (text !== told) note(cli, text);
    told = text;
    await setTimeout(POLL_MS, undefined, { signal });
    subject = await read();
  }
  const { url, results, failure } = subject.export ?? {};
  if (results) note(cli, `its results are in ${url}/${results}`);
  else if (url && told && !failure) note(cli, `the results are below ${url}`);
  if (failure) note(cli, failure);
  return subject;
}

export function exitCodeOfExport({ export: status }: Exported): number {
  return status?.stopped ? EXIT.failed : EXIT.ok;
}
