import { isTerminal } from "../../../model/job/job.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { count } from "../demand.ts";
import type { Examined } from "./outcomes.ts";
import { findExportProblem } from "../export-status.ts";
import { findGroup } from "../../../model/job/export.ts";

/** The jobs whose files have not reached their buckets. */
export function exportFindings({ view: { files }, visibility }: Examined): readonly Finding[] {
  const open = [...files.exporting.values()].filter(({ spec }) => visibility.showsWorkspace(spec.workspace));
  const failed = open.filter(({ id }) => files.exports.get(id)?.failures !== undefined);
  const failing =
    failed.length > 0 ? failed : open.filter(({ id }) => files.exports.get(id)?.problem !== undefined);
  const jobs = failing.length > 0 ? failing : open.filter(({ state }) => isTerminal(state));
  const [job] = jobs;
  if (job === undefined) return [];
  const problem = findExportProblem(files.exports.get(job.id));
  const next = failed.length > 0 ? `export ${findGroup(job) ?? job.id} [URL]` : `show ${job.id}`;
  return [
    {
      grade: problem ? "warning" : "note",
      what: `the export of ${count(jobs.length, "job")} ${problem ? `fails (job ${job.id}: ${problem})` : "is not complete yet"}`,
      why: "the mesh keeps these files, but they would be lost with it",
      cure: `gpumesh job ${next}; to fetch the files yourself: gpumesh job files get ${job.id}`,
    },
  ];
}
