import type { Job, Mesh } from "../../client/client.ts";
import { note, type Cli } from "../../cli.ts";
import { describeRestart } from "./describe-checkpoint.ts";
import { describeWarnings } from "./warnings.ts";
import { describeRequest } from "./describe-request.ts";
import { describeExportProblem } from "./export-status.ts";

/** A job that fits is placed sooner than this, so its short wait is not reported. */
const WAIT_TOLD_AFTER_MS = 500;
/** The watch shows no progress of nodes, so a job that starts slowly is asked for it. */
const PREPARATION_TOLD_EVERY_MS = 10_000;

/**
 * Reports why the job waits, each time the reason changes, and once each pause, preemption and restart, and each problem with its checkpoints.
 * Returns the job when `isEnough` accepts it, or when it has ended.
 */
export async function reportStateChanges(
  cli: Cli,
  mesh: Mesh,
  jobId: number,
  signal: AbortSignal,
  isEnough: (job: Job) => boolean = () => false,
  remarkOnWait: (job: Job) => readonly string[] = () => [],
): Promise<Job> {
  let told = "";
  const noted = new Set<string>();
  const noteOnce = (text: string): void => {
    if (!noted.has(text)) note(cli, text);
    noted.add(text);
  };
  let timer: NodeJS.Timeout | undefined;
  let hasToldRequest = false;
  // The GPUs of whole nodes are known once the job is placed.
  const tellRequest = (job: Job): void => {
    if (!hasToldRequest && describeRequest(job) !== "") note(cli, describeRequest(job));
    hasToldRequest = true;
  };
  let newest: Job | undefined;
  let toldActivity = "";
  const tellPreparation = async (): Promise<void> => {
    if (newest?.state !== "starting") return;
    const { state, attempts } = await mesh.job(jobId);
    const busy = attempts.at(-1)?.parts.find(({ activity }) => activity !== "");
    if (state !== "starting" || busy === undefined || busy.activity === toldActivity) return;
    toldActivity = busy.activity;
    note(cli, `job ${jobId}: node ${busy.node} ${busy.activity}`);
  };
  // The watch reports a mesh that does not answer.
  const preparation = setInterval(
    () => void tellPreparation().catch(() => undefined),
    PREPARATION_TOLD_EVERY_MS,
  );
  try {
    for await (const job of mesh.watch(jobId, { signal })) {
      if (job.pause && !newest?.pause) note(cli, `job ${jobId} is ${job.reason}`);
      else if (
        newest?.pause &&
        !job.pause &&
        job.state === "running" &&
        job.attempts.at(-1)?.number === newest.attempts.at(-1)?.number
      )
        note(cli, `job ${jobId} resumes`);
      newest = job;
      clearTimeout(timer);
      if (job.state !== "queued") tellRequest(job);
      if (isEnough(job)) break;
      const remarks = [describeRestart(job), describeExportProblem(job)];
      const lines = remarks.filter(Boolean).map((text) => `job ${jobId}: ${text}`);
      [...lines, ...describeWarnings(job)].forEach(noteOnce);
      if (job.state === "starting" && job.reason.startsWith("waits for "))
        noteOnce(`job ${jobId} ${job.reason}`);
      if (job.state !== "queued" || job.reason === told) continue;
      timer = setTimeout(() => {
        tellRequest(job);
        const { number, outcome, reason } = job.attempts.at(-1) ?? {};
        const ending = `attempt ${number} was ${outcome}: ${reason}`;
        if (outcome === "preempted" || outcome === "moved") noteOnce(`job ${jobId}: ${ending}`);
        told = job.reason;
        // The leader begins each reason with that ending.
        note(cli, `job ${jobId} waits: ${job.reason.replace(`${ending}; `, "")}`);
        remarkOnWait(job).forEach(noteOnce);
      }, WAIT_TOLD_AFTER_MS);
    }
    if (newest === undefined) throw new Error(`the status stream closed before job ${jobId} ended`);
    return newest;
  } finally {
    clearInterval(preparation);
    clearTimeout(timer);
  }
}
