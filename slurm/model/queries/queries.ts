import { sacct } from "./sacct.ts";
import { scancel } from "./scancel.ts";
import { scontrol } from "./scontrol.ts";
import { sinfo } from "./sinfo.ts";
import { squeue } from "./squeue.ts";

/** The commands that start nothing. Each returns its standard output, or throws a SlurmError. */
export const QUERIES = { sacct, scancel, scontrol, sinfo, squeue };

export type QueryName = keyof typeof QUERIES;
