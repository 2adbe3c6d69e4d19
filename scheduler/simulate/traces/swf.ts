import { numberIn, type Cell } from "./cell.ts";
import { TraceFault } from "./trace-fault.ts";
import { traceOf, USUAL_START_MS, type Trace, type TraceJob } from "./trace-job.ts";

/** The columns of the Standard Workload Format, version 2.2. */
const COLUMNS = [
  "job number",
  "submit time",
  "wait time",
  "run time",
  "allocated processors",
  "average CPU time",
  "used memory",
  "requested processors",
  "requested time",
  "requested memory",
  "status",
  "user",
  "group",
  "executable",
  "queue",
  "partition",
  "preceding job",
  "think time",
] as const;

/**
 * The Standard Workload Format of the Parallel Workloads Archive: 18 numbers a line, -1 for what is unknown. A
 * processor counts as a GPU.
 */
export function readSwf(text: string): Trace {
  const jobs = text.split(/\r\n|\n|\r/).flatMap((line, index) => {
    const isComment = /^\uFEFF?\s*(;|$)/.test(line);
    return isComment ? [] : [jobOf(line, index + 1)];
  });
  return traceOf(jobs);
}

function jobOf(text: string, line: number): TraceJob {
  const values = [...text.matchAll(/\S+/g)];
  const [last] = values.slice(COLUMNS.length - 1);
  if (last === undefined || values.length > COLUMNS.length) {
    const column =
      values.length > COLUMNS.length ? (values[COLUMNS.length]?.index ?? 0) + 1 : text.length + 1;
    throw new TraceFault(line, column, `the line has ${values.length} values: expected ${COLUMNS.length}`);
  }
  const cellOf = (name: (typeof COLUMNS)[number]): Cell => {
    const [value = "", column = 0] = [
      values[COLUMNS.indexOf(name)]?.[0],
      values[COLUMNS.indexOf(name)]?.index,
    ];
    return { text: value, line, column: column + 1, name };
  };
  const numberOf = (name: (typeof COLUMNS)[number]): number => numberIn(cellOf(name), { least: -1 });
  const requested = numberOf("requested processors");
  const limit = numberOf("requested time");
  return {
    name: `executable ${numberOf("executable")}`,
    user: `user ${numberOf("user")}`,
    gpus: requested > 0 ? requested : numberOf("allocated processors"),
    submitMs: numberOf("submit time") * 1_000,
    runMs: numberOf("run time") * 1_000,
    limitMs: limit > 0 ? limit * 1_000 : null,
    startMs: USUAL_START_MS,
  };
}
