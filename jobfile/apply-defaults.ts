import { describeCommand } from "../model/job/describe-command.ts";
import type { DefaultsLookup, JobDefaults } from "../model/pool/pool-rules.ts";
import { notSupportedYet } from "./batch-ai/not-supported.ts";
import { faultsOfRules } from "./job-rules.ts";
import { normalise } from "./normalise.ts";
import type { NormalisedJob } from "./normalised-job.ts";
import type { NativeProperties } from "./schema/job-file-schema.ts";
import { expandShorthands } from "./shorthands.ts";
import { toolkitOf } from "./to-toolkit.ts";
import { withDefaultAccess } from "./volumes/default-access.ts";
import { describeProperties } from "../model/text/properties.ts";
import { isObject } from "./merge-patch.ts";

const SIZE = ["wholeNodes", "gpusPerNode", "slotsPerNode", "totalGpus"];

/** The properties by which a job has made the same choice as a default, beside that of the default's name. */
const RIVALS: Readonly<Record<string, readonly string[]>> = {
  time: ["constraints"],
  priority: ["schedulingPriority"],
  gpus: SIZE,
  slotsPerNode: SIZE,
  shared: ["sharedWorkingDirectory"],
};

/**
 * The normalised job with its pool's defaults. It takes each default that it has not decided itself, and with which it stays
 * valid: `onTimeLimit: requeue`, for example, needs a checkpoint. So no default is the cause of a fault in the file.
 */
export function applyDefaults(written: NativeProperties, lookUp: DefaultsLookup): NormalisedJob {
  let job = normalise(written);
  let file = withDefaultAccess(written, lookUp(job.pool));
  if (file !== written) job = normalise(file);
  const unsupported = notSupportedYet(job).length;
  for (const [name, value] of Object.entries(lookUp(job.pool))) {
    if ([name, ...(RIVALS[name] ?? [])].some((rival) => rival in written)) continue;
    const key = name === "priority" && typeof value === "string" ? "schedulingPriority" : name;
    const filled = { ...file, ...(expandShorthands({ [key]: value }).document as NativeProperties) };
    if (faultsOfRules(filled, "").length > 0) continue;
    const next = normalise(filled);
    if (notSupportedYet(next).length > unsupported || !suits(name, next)) continue;
    [file, job] = [filled, { ...next, fromPool: { ...job.fromPool, [name]: value } }];
  }
  return job;
}

/** Warns of the defaults that yield to another property than their own, which the user may not expect. */
export function describeDroppedDefaults(
  written: NativeProperties,
  job: NormalisedJob,
  defaults: JobDefaults,
): string | undefined {
  const dropped: string[] = [];
  const drop = (name: string, value: unknown, cause: string): void => {
    if (!value || job.fromPool?.[name] !== undefined) return;
    dropped.push(
      `the default ${describeProperties({ [name]: value })} of pool ${job.pool} does not apply, because the job sets ${cause}`,
    );
  };
  if (!job.wholeNodes && job.gpusPerNode === 0 && written.gpusPerNode === undefined)
    drop("gpus", defaults["gpus"], "its CPU slots. It gets no GPU; for both, add --gpus N");
  if (!job.wholeNodes && written.gpusPerNode !== undefined && written.slotsPerNode === undefined)
    drop("slotsPerNode", defaults["slotsPerNode"], "its GPUs; for both, add --slots N");
  if (written.constraints !== undefined && written.constraints.maxWallClockTime === undefined)
    drop("time", defaults["time"], "constraints; for a time limit, add --time");
  for (const name of ["resources", "outputs"] as const) {
    const [own, ofPool] = [written[name], defaults[name]];
    if (!isObject(own) || !isObject(ofPool)) continue;
    for (const [key, value] of Object.entries(ofPool))
      if (!(key in own)) drop(`${name}.${key}`, value, `other ${name}; to keep it, set it too`);
  }
  return dropped.join("; ") || undefined;
}

function suits(name: string, job: NormalisedJob): boolean {
  if (name === "shared") return job.nodeCount > 1;
  if (RIVALS[name] !== SIZE) return true;
  // A launcher that starts eight ranks on a node expects eight GPUs there.
  return countRanksPerNode(job) <= Math.max(1, job.gpusPerNode);
}

/** 1 for a launcher that starts one for each GPU that it finds. */
function countRanksPerNode(job: NormalisedJob): number {
  const toolkit = toolkitOf(job);
  if ("processCount" in toolkit) return toolkit.processCount / job.nodeCount;
  // The command lines of torchrun and Accelerate stay as they were typed.
  const [, perNode, total = 1] =
    /--nproc[-_]per[-_]node[= ](\d+)|--num[-_]processes[= ](\d+)/.exec(describeCommand(toolkit)) ?? [];
  const declared = "processesPerNode" in toolkit ? toolkit.processesPerNode : null;
  return declared ?? Number(perNode ?? Number(total) / job.nodeCount);
}
