// The forms of the values are those that Debian's Slurm 22.05 prints, and src/sacct/print.c of SchedMD/slurm at 01afe1f.
import { parseInstant } from "../../../model/text/instant.ts";
import { numberIn, type Cell } from "./cell.ts";
import { hasColumn, readCsv, type Row } from "./csv.ts";
import { blankFreeText } from "./sacct-text.ts";
import { TraceFault } from "./trace-fault.ts";
import { traceOf, USUAL_START_MS, type Trace, type TraceJob } from "./trace-job.ts";

export const SACCT_COMMAND =
  "sacct -P -a -X -D -S now-30days -o JobID,User,Submit,Eligible,Start,Elapsed,Timelimit,AllocTRES";

/** In place of a time that has not come, or a limit that the job does not have. */
const NO_VALUE = /^(?:Unknown|None|UNLIMITED|Partition_Limit|INVALID|)$/i;

/** The names of the columns that may also come in their raw form. */
interface Columns {
  readonly id: string;
  readonly elapsed: string;
  readonly limit: string;
}

/** Slurm's accounting, as `sacct -P` or `-p` prints it. A requeued job's records count as one job. */
export function readSacct(text: string): Trace {
  try {
    return readRecords(blankFreeText(text));
  } catch (error) {
    if (!(error instanceof TraceFault)) throw error;
    throw new TraceFault(
      error.line,
      error.column,
      `${error.message}\nExport the jobs with: ${SACCT_COMMAND}`,
    );
  }
}

function readRecords(text: string): Trace {
  const plainOrRaw = (name: string): string =>
    !hasColumn(text, name) && hasColumn(text, `${name}raw`) ? `${name}raw` : name;
  const columns = { id: plainOrRaw("jobid"), elapsed: plainOrRaw("elapsed"), limit: plainOrRaw("timelimit") };
  const needed = [columns.id, "user", "submit", columns.elapsed, columns.limit, "alloctres"];
  const rows = readCsv(text, needed, (row) => /^\d/.test(row.text(columns.id)) && row.text("submit") !== "");
  // A step is 12.batch, 12.extern or 12.0. Overlapping exports repeat a record, which has its own time of submission.
  const records = new Map(
    rows
      .filter((row) => !row.text(columns.id).includes("."))
      .map((row) => [`${row.text(columns.id)} ${row.text("submit")}`, row]),
  );
  const byJob = Map.groupBy(records.values(), (row) => `${row.text(columns.id)} ${row.text("user")}`);
  const jobs = [...byJob.values()].map((own) => own.map((row) => readRecord(row, columns)).reduce(joinRuns));
  const trace = traceOf(jobs);
  if (rows.length > 0 && records.size === 0)
    return { ...trace, remark: "each JobID has a dot, which marks a step: export the jobs with sacct -X" };
  if (trace.jobs.length > 0 || !jobs.some(({ runMs }) => runMs > 0)) return trace;
  return { ...trace, remark: "AllocTRES names no gres/gpu: slurm.conf needs AccountingStorageTRES=gres/gpu" };
}

function readRecord(row: Row, columns: Columns): TraceJob {
  const submit = row.cell("submit");
  // A job that is held, or waits for another job, does not wait for GPUs yet.
  const queued = NO_VALUE.test(row.text("eligible")) ? submit : row.cell("eligible");
  const submitMs = readTime(queued);
  const runMs = readDuration(row.cell(columns.elapsed), 1_000) ?? 0;
  const hasStart = runMs > 0 && !NO_VALUE.test(row.text("start"));
  return {
    name: "job",
    user: row.cell("user").text,
    ...readResources(row.cell("alloctres")),
    submitMs,
    runMs,
    limitMs: readDuration(row.cell(columns.limit), 60_000),
    startMs: USUAL_START_MS,
    // Local time goes back when summer time ends.
    ...(hasStart && { recordedDelayMs: Math.max(0, readTime(row.cell("start")) - submitMs) }),
  };
}

function joinRuns(a: TraceJob, b: TraceJob): TraceJob {
  const longer = b.runMs > a.runMs ? b : a;
  const joined = { ...longer, submitMs: Math.min(a.submitMs, b.submitMs), runMs: a.runMs + b.runMs };
  if (longer.recordedDelayMs === undefined) return joined;
  return { ...joined, recordedDelayMs: (a.recordedDelayMs ?? 0) + (b.recordedDelayMs ?? 0) };
}

/** `cpu=4,gres/gpu:a100=2,gres/gpu=2,node=1`. Typed GPUs are also in `gres/gpu`, if Slurm accounts for that. */
function readResources(cell: Cell): Pick<TraceJob, "gpus" | "nodes"> {
  if (!/^(?:[^=,]+=[^=,]+(?:,|$))*$/.test(cell.text))
    throw unexpected(cell, "a list such as gres/gpu=2,node=1");
  const amounts = (pattern: RegExp): readonly number[] =>
    [...cell.text.matchAll(pattern)].map(([, text = ""]) => numberIn({ ...cell, text }, { whole: true }));
  const typed = amounts(/(?:^|,)gres\/gpu:[^=]+=([^,]+)/g).reduce((sum, count) => sum + count, 0);
  const [gpus = typed] = amounts(/(?:^|,)gres\/gpu=([^,]+)/g);
  const [nodes = 1] = amounts(/(?:^|,)node=([^,]+)/g);
  return { gpus, nodes };
}

/** Unix ms, as if local time were UTC. SLURM_TIME_FORMAT=%s gives Unix seconds. */
function readTime(cell: Cell): number {
  if (/^\d{9,10}$/.test(cell.text)) return Number(cell.text) * 1_000;
  const time = parseInstant(cell.text) ?? parseInstant(`${cell.text}Z`);
  if (time === null) throw unexpected(cell, "a time such as 2026-12-24T18:00:00; unset SLURM_TIME_FORMAT");
  return time;
}

/** `[D-]HH:MM:SS` in ms; null for none. A raw column has a number of `rawUnitMs`. */
function readDuration(cell: Cell, rawUnitMs: number): number | null {
  if (NO_VALUE.test(cell.text)) return null;
  if (cell.name.endsWith("raw")) return numberIn(cell, { whole: true }) * rawUnitMs;
  const match = /^(?:(\d+)-)?(\d+):(\d\d):(\d\d)$/.exec(cell.text);
  if (match === null) throw unexpected(cell, "a duration such as 1-02:30:00");
  const [, days = 0, hours, minutes, seconds] = match;
  const allMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return (allMinutes * 60 + Number(seconds)) * 1_000;
}

function unexpected({ line, column, name, text }: Cell, expected: string): TraceFault {
  return new TraceFault(line, column, `${name} is ${JSON.stringify(text)}: expected ${expected}`);
}
