import { readHistory } from "./gpumesh.ts";
import { readMuri } from "./muri.ts";
import { readPhilly } from "./philly.ts";
import { readSacct } from "./sacct.ts";
import { readSwf } from "./swf.ts";
import { readTeams } from "./teams.ts";
import type { TraceFormat } from "../queue/choices.ts";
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
