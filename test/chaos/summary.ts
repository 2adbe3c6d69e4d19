import { RULE_NAMES } from "../../model/job/preemption.ts";
import { findInterruptions, findNeedlessRestarts, medianMebibytes } from "./checker.ts";
import { FAULTS, POWER_CUTS } from "./faults.ts";
import type { History } from "./history.ts";
import { MAINTENANCE } from "./maintenance.ts";
import { LANES } from "./recipes.ts";

const MEMORY_COLUMNS = 10;

/** Says how much a run has really exercised. A feature counts once a rank of its job has run. */
export function summarize(history: History): string {
  const { journal, jobs, submissions, disturbances, memory } = history;
  const started = journal.filter(({ event, rank }) => event === "start" && rank === 0);
  const ran = submissions.filter(({ id }) =>
    jobs.some((job) => job.submission === id && started.some((entry) => entry.job === job.id)),
  );
  const features = ran.flatMap((each) => each.features);
  const planned = [...Object.keys({ ...FAULTS, ...POWER_CUTS }), ...Object.keys(MAINTENANCE)];
  const kinds = disturbances.map(({ kind }) => kind);
  const missing = new Set([...LANES.flat().flatMap((recipe) => recipe.features), ...planned]).difference(
    new Set([...features, ...kinds]),
  );
  const reasons = jobs.flatMap(({ attempts }) => attempts.map(({ reason }) => reason));
  const rows = {
    jobs: tally(jobs.map(({ state }) => state)),
    users: tally(ran.map(({ user }) => user)),
    attempts: tally(jobs.flatMap(({ attempts }) => attempts.map(({ outcome }) => outcome || "active"))),
    "resumed attempts": started.filter(({ step }) => step > 0).length,
    "fair preemptions": tally(
      reasons.flatMap((reason) => Object.values(RULE_NAMES).filter((rule) => reason.includes(`(${rule})`))),
    ),
    prefetched: tally(history.prefetched.map((thing) => thing.replace(/^\d+ /, ""))),
    features: tally(features),
    faults: tally(kinds.filter((kind) => planned.includes(kind))),
    measured: tally(kinds.filter((kind) => !planned.includes(kind))),
    "interrupted by": tally(
      Array.from(findInterruptions(history), ({ causes }) => causes[0]?.kind ?? "nothing"),
    ),
    "needless restarts": findNeedlessRestarts(history).length,
    "not exercised": [...missing].join(", ") || "-",
  };
  const [from, to] = [memory[0]?.at ?? 0, (memory.at(-1)?.at ?? 0) + 1];
  const width = (to - from) / MEMORY_COLUMNS;
  const curves = Array.from(
    Map.groupBy(memory, ({ node }) => node),
    ([node, samples]) => {
      const columns = Map.groupBy(samples, ({ at }) => Math.floor((at - from) / width));
      const cells = Array.from({ length: MEMORY_COLUMNS }, (_, column) =>
        String(medianMebibytes(columns.get(column) ?? []) || "-").padStart(5),
      );
      return `  ${node}${cells.join("")}   restarts: ${new Set(samples.map(({ pid }) => pid)).size - 1}`;
    },
  );
  return [
    ...Object.entries(rows).map(([title, text]) => `${title.padEnd(18)}${text}`),
    `private memory of the daemons in MiB, a column for each ${width.toFixed(0)} s`,
    ...curves,
  ].join("\n");
}

function tally(words: readonly string[]): string {
  const groups = Map.groupBy(words.toSorted(), (word) => word);
  return Array.from(groups, ([word, { length }]) => `${word} ${length}`).join(", ") || "-";
}
