import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import { UNSAVED_MS_MAX } from "../../../model/job/declared-saves.ts";
import { JsonValue } from "./json.ts";
import { traceOf, USUAL_START_MS, type SaveHabit, type Trace, type TraceJob } from "./trace-job.ts";

const EXPECTED = "the output of: gpumesh job list --output json";

/** The history of a mesh, as `gpumesh job list --output json` prints it. */
export function readHistory(text: string): Trace {
  const list = JsonValue.parse(text, EXPECTED);
  const rows = (list.at("jobs") ?? list).list(EXPECTED);
  const jobs = rows.filter((row) => (row.at("array")?.value ?? null) === null);
  const trace = traceOf(jobs.map(jobOf));
  const arrays = rows.length - jobs.length;
  if (arrays === 0) return trace;
  const what = arrays === 1 ? "1 array" : `${arrays} arrays`;
  return { ...trace, remark: `left out: ${what}, whose tasks only gpumesh job list --array ID prints` };
}

function jobOf(job: JsonValue): TraceJob {
  const document = job.needed("specJson");
  const spec = JsonValue.parse(document.string() || "{}", "a job's specification");
  const shape = spec.at("shape");
  const nodes = spec.at("nodeCount")?.number() ?? 1;
  const limitSeconds = spec.at("maxRunSeconds")?.number();
  const each = shape?.at("gpus")?.number();
  // A job with whole nodes has all their GPUs.
  const atLeast = nodes * amountAt(shape, "gpusAtLeast");
  return {
    name: job.at("name")?.string() ?? "job",
    user: job.at("submittedBy")?.string() ?? "somebody",
    gpus: each === undefined ? Math.max(atLeast, amountAt(job, "gpus")) : each * nodes,
    nodes,
    submitMs: job.needed("submittedAtMs").number(),
    runMs: readRunMs(job),
    limitMs: limitSeconds === undefined ? null : limitSeconds * 1_000,
    startMs: USUAL_START_MS,
    saves: readHabit(job, spec),
  };
}

/** Its attempts so far, without repeated work. Without `ranMs`, only the times of the last attempt are known. */
function readRunMs(job: JsonValue): number {
  const keptMs = amountAt(job, "ranMs") - amountAt(job, "lostMs");
  if (keptMs > 0) return keptMs;
  const startedAt = amountAt(job, "startedAtMs");
  return startedAt === 0 ? 0 : Math.max(0, amountAt(job, "endedAtMs") - startedAt);
}

/** Only declared saves count, as for the scheduler. */
function readHabit(job: JsonValue, spec: JsonValue): SaveHabit {
  const mustNotRestart = spec.at("onNodeLost")?.value === "fail" || spec.at("requeue")?.value === false;
  if (mustNotRestart || spec.at("deadline") !== undefined) return { kind: "never" };
  const savesOnNotice = spec.at("savesOnNotice")?.value === true;
  const onPreempt = spec.at("onPreempt")?.string() ?? "";
  if (savesOnNotice && declaresSaveOnNotice({ savesOnNotice, onPreempt })) return { kind: "notice" };
  const directory = spec.at("checkpoint");
  const gapMs = amountAt(job, "saveGapMs");
  // The mesh guesses saves only in an automatic directory.
  const mayBeGuessed = directory?.at("automatic")?.value === true;
  const hasMarked = job.at("checkpoint")?.at("declared")?.value === true || (gapMs > 0 && !mayBeGuessed);
  // More frequent saves make the job no easier to preempt, and the simulation much slower.
  if (hasMarked) return { kind: "timer", everyMs: Math.max(gapMs, UNSAVED_MS_MAX) };
  return directory === undefined || mayBeGuessed ? { kind: "never" } : { kind: "timer", everyMs: Infinity };
}

function amountAt(object: JsonValue | undefined, name: string): number {
  return object?.at(name)?.number() ?? 0;
}
