import { isTerminal } from "../../model/job/job.ts";
import type { Finding } from "../../model/node/finding.ts";
import { count } from "../demand.ts";
import type { Examined } from "./outcomes.ts";

/** The jobs whose files have not reached their buckets. */
export function exportFindings({ view: { files }, visibility }: Examined): readonly Finding[] {
  const open = [...files.exporting.values()].filter(({ spec }) => visibility.showsWorkspace(spec.workspace));
  const failing = open.filter(({ id }) => files.exports.get(id)?.problem !== undefined);
  const jobs = failing.length > 0 ? failing : open.filter(({ state }) => isTerminal(state));
  return jobs.slice(0, 1).map(({ id }) => ({
    grade: failing.length > 0 ? "warning" : "note",
    what: `the export of ${count(jobs.length, "job")} ${failing.length > 0 ? `fails (job ${id}: ${files.exports.get(id)?.problem})` : "is not complete yet"}`,
    why: "the mesh keeps these files and tries on, but they would be lost with it",
    cure: `gpumesh job show ${id}; to fetch the files yourself: gpumesh job files get ${id}`,
  }));
}
