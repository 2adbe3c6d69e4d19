import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { linkTo, withLinks } from "./links.ts";
import { table, type Column } from "./table.ts";
import { count, hasEnded, jobNumber, span } from "./words.ts";

export interface JobList {
  readonly jobs: readonly Job[];
  /** How many older ones are not in the list. */
  readonly more: number;
}

/** Jobs as a table under a heading. */
export function jobTable(title: string, { jobs, more }: JobList, nowMs: number): ComponentChild {
  const columns: readonly Column<Job>[] = [
    { title: "Job", of: (job) => linkTo("job", job.id, jobNumber(job)) },
    { title: "Name", of: ({ name }) => name, look: "name" },
    { title: "User", of: ({ submittedBy }) => submittedBy },
    { title: "Size", of: describeSize },
    { title: "Time", of: (job) => timeOf(job, nowMs) },
    { title: "State", of: (job) => [stateMark(job), withLinks(job.reason)], look: "reason" },
  ];
  return h(
    "section",
    null,
    h("h2", null, title, " ", h("small", null, jobs.length + more)),
    jobs.length === 0 ? h("p", { class: "quiet" }, "None.") : table(columns, jobs),
    more > 0 && h("p", { class: "quiet" }, `${count(more, "older job")} not shown: gpumesh job list`),
  );
}

export function stateMark({ state }: Pick<Job, "state">): ComponentChild {
  return h("span", { class: `state ${state}` }, state);
}

function describeSize({ attempts, nodeCount }: Job): string {
  const gpus = attempts.at(-1)?.parts.reduce((sum, part) => sum + part.gpus.length, 0) ?? 0;
  return gpus === 0 ? count(nodeCount, "node") : count(gpus, "GPU");
}

/** How long it waits, runs or ran. */
function timeOf(job: Job, nowMs: number): string {
  if (hasEnded(job)) return job.startedAtMs === 0 ? "" : span(job.endedAtMs - job.startedAtMs);
  return span(nowMs - (job.state === "queued" ? job.submittedAtMs : job.startedAtMs || nowMs));
}
