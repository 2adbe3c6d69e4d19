import type { Job } from "../../client/client.ts";
import { cutLines, fitted, table } from "../../output/table.ts";
import { span } from "../../output/times.ts";
import { jobName } from "./describe-job.ts";

const TITLES = ["ID", "NAME", "STATE", "PRIORITY", "NODES", "TOOLKIT", "AGE", "REASON"];

/** One line for each job. On a narrow terminal, the reason takes the place of the priority and the toolkit. */
export function jobTable(jobs: readonly Job[], now: number, width: number): string {
  const all = [TITLES, ...jobs.map((job) => row(job, now))];
  const [titles = [], ...rows] = fitted(all, ["PRIORITY", "TOOLKIT"], width);
  return cutLines(table(titles, rows), width);
}

function row(job: Job, now: number): readonly string[] {
  // `job show` names the command and its node.
  const reason = job.reason.replace(/^\S+ on node \S+ exited with (code \d+)/, "$1");
  return [
    jobName(job),
    job.name,
    job.state,
    job.priority,
    String(job.nodeCount),
    job.toolkit,
    span(now - job.submittedAtMs),
    reason.length > REASON_LENGTH_MAX ? `${reason.slice(0, REASON_LENGTH_MAX)}...` : reason,
  ];
}

/** A longer reason would not fit on most terminals; `job show` prints all of it. */
const REASON_LENGTH_MAX = 100;
