import type { JobSummary__Output } from "../../../proto/gen/gpumesh/v1/JobSummary.ts";
import { reasonWithWarnings } from "../../../model/text/reason-with-warnings.ts";
import type { Job } from "../../client/client.ts";
import { cutLines, fitted, table } from "../../output/table.ts";
import { span } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { jobName } from "./describe-job.ts";

const TITLES = ["ID", "NAME", "STATE", "PRIORITY", "NODES", "LAUNCHER", "AGE", "REASON"];
const LAUNCHERS: Readonly<Record<string, string>> = { customToolkit: "none", customMpi: "mpi" };

/** One line for each job. On a narrow terminal, the reason takes the place of the priority and the launcher. */
export function jobTable(jobs: readonly Job[], now: number, width: number): string {
  const all = [TITLES, ...jobs.map((job) => row(job, now))];
  const [titles = [], ...rows] = fitted(all, ["PRIORITY", "LAUNCHER"], width);
  return cutLines(table(titles, rows), width);
}

function row(job: Job, now: number): readonly string[] {
  return [
    jobName(job),
    job.name,
    job.state,
    job.priority,
    String(job.nodeCount),
    LAUNCHERS[job.toolkit] ?? job.toolkit,
    span(now - job.submittedAtMs),
    shortenReason(reasonWithWarnings(job)),
  ];
}

const SUMMARY_TITLES = ["ID", "NAME", "USER", "STATE", "GPUS", "TIME", "COMMAND", "REASON"];

/** For a terminal: one line for each job, array and sweep. */
export function summaryTable(jobs: readonly JobSummary__Output[], width: number): string {
  const commandWidth = Math.min(60, Math.max(16, Math.floor((width - 50) / 2)));
  const rows = jobs.map((job) => [
    jobName(job),
    cutLines(job.name, commandWidth),
    job.user,
    job.displayState ?? job.state,
    String(job.gpus ?? (job.kind === "job" && job.state === "queued" ? "all" : "")),
    job.elapsedMs === 0 ? "" : span(job.elapsedMs),
    cutLines(visible(job.command ?? ""), commandWidth),
    [describeGroup(job), shortenReason(reasonWithWarnings(job))].filter(Boolean).join("; "),
  ]);
  return cutLines(table(SUMMARY_TITLES, rows), width);
}

/** Empty for a single job. */
function describeGroup({ kind, sweep, array }: JobSummary__Output): string {
  const states = Object.entries(sweep?.trialsByState ?? array?.membersByState ?? {});
  const counts = states.map(([state, number]) => `${number} ${state}`).join(", ");
  return kind === "job" ? "" : `${kind} of ${sweep?.trials ?? array?.members}${counts && ": "}${counts}`;
}

function shortenReason(whole: string): string {
  // `job show` names the command and its node.
  const reason = whole.replace(/^(component \w+: )?\S+ on node \S+ exited with (code \d+)/, "$1$2");
  const kept = Array.from(reason).slice(0, REASON_LENGTH_MAX).join("");
  return kept === reason ? reason : `${kept}...`;
}

/** A longer reason would not fit on most terminals; `job show` prints all of it. */
const REASON_LENGTH_MAX = 100;
