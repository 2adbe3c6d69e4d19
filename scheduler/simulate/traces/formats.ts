import { readHistory } from "./gpumesh.ts";
import { readMuri } from "./muri.ts";
import { readPhilly } from "./philly.ts";
import { readSacct } from "./sacct.ts";
import { readSwf } from "./swf.ts";
import { readTeams } from "./teams.ts";
import { TRACE_FORMATS, type TraceFormat } from "../queue/choices.ts";
import { TraceFault } from "./trace-fault.ts";
import type { Trace } from "./trace-job.ts";

type Reader = (text: string) => Trace;

/** Reads a trace of each format. Each function throws a `TraceFault` where the text does not fit. */
export const readTrace: Readonly<Record<TraceFormat, Reader>> = {
  muri: readMuri,
  philly: readPhilly,
  swf: readSwf,
  gpumesh: readHistory,
  sacct: readSacct,
  teams: readTeams,
};

/** As `readTrace`. If the text is a trace of another format, the fault names that one. */
export function readTraceAs(format: TraceFormat, text: string): Trace {
  try {
    return readTrace[format](text);
  } catch (error) {
    if (!(error instanceof TraceFault)) throw error;
    const real = TRACE_FORMATS.find((other) => other !== format && hasJobs(other, text));
    if (real === undefined) throw error;
    throw new TraceFault(1, 1, `this is no trace of the format ${format}: give --format ${real}`);
  }
}

function hasJobs(format: TraceFormat, text: string): boolean {
  try {
    return readTrace[format](text).jobs.length > 0;
  } catch (error) {
    if (error instanceof TraceFault) return false;
    throw error;
  }
}
