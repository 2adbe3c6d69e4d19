import { setTimeout } from "node:timers/promises";
import { span } from "../../../scheduler/model/text/span.ts";
import { note, type Cli } from "../../cli.ts";
import type { Job, Mesh } from "../../client/client.ts";

/** The rows of `job show` on the job's export. */
export function exportFacts(job: Job): Readonly<Record<string, string>> {
  if (!job.export) return {};
  const { url, everyMs, checkpoint, results, pending } = job.export;
  const copies = [checkpoint, results, pending && "more is under way"].filter(Boolean).join(", ");
  return {
    export: `${url}${job.checkpoint?.directory ? `, a checkpoint every ${span(everyMs)}` : ""}`,
    exported: `${copies || "nothing yet"}\n${describeExportProblem(job)}`,
  };
}

export function describeExportProblem({ export: status, state }: Job): string {
  const isTried = status?.pending === true || ["queued", "starting", "running"].includes(state);
  return status?.problem && isTried
    ? `warning: the export fails, and is tried again; the mesh keeps the files: ${status.problem}`
    : "";
}

/** A script may delete the mesh next, so this returns only when the ended job's files are in its bucket. */
export async function awaitExport(cli: Cli, mesh: Mesh, ended: Job, signal?: AbortSignal): Promise<Job> {
  let [job, told] = [ended, ""];
  while (job.export?.pending) {
    const text =
      describeExportProblem(job) ||
      `job ${job.id} has ended, and is being exported; that goes on after Ctrl-C`;
    if (text !== told) note(cli, text);
    told = text;
    await setTimeout(500, undefined, { signal });
    job = await mesh.job(job.id);
  }
  if (job.export?.results) note(cli, `its results are in ${job.export.url}/${job.export.results}`);
  return job;
}
