import { describeCommand } from "../model/job/describe-command.ts";
import type { DefaultsLookup, JobDefaults } from "../model/pool/pool-rules.ts";
import { notSupportedYet } from "./batch-ai/not-supported.ts";
import { describeProperties } from "../model/text/properties.ts";
import { canonical, withLongNames } from "./canonical.ts";
import { suitsServers } from "./components/component-rules.ts";
import { toShortPath } from "../model/job/long-names.ts";
import { hasSeveralParts, sizeOf } from "./implied.ts";
import { DEFAULT_POOL, jobFileOf, type JobFile } from "./job-file.ts";
import { faultsOfRules } from "./job-rules.ts";
import { isObject, type Entries } from "./merge-patch.ts";
import { SIZE } from "./overlay.ts";
import type { CheckedProperties } from "./schema/job-file-schema.ts";
import { toolkitOf } from "./to-toolkit.ts";
import { withDefaultAccess } from "./volumes/default-access.ts";

/**
 * The job with its pool's defaults. It takes each default that it has not decided itself, and with which it stays
 * valid: `onTimeLimit: requeue`, for example, needs a checkpoint. So no default is the cause of a fault in the file.
 */
export function applyDefaults(written: CheckedProperties, lookUp: DefaultsLookup): JobFile {
  const defaults = lookUp(written.pool ?? DEFAULT_POOL);
  let file = withDefaultAccess(written, defaults);
  let job = jobFileOf(file);
  const unsupported = notSupportedYet(job).length;
  for (const [name, value] of Object.entries(defaults)) {
    if (hasDecided(written, name)) continue;
    const filled = { ...file, ...canonical({ [name]: value }).job };
    if (faultsOfRules(filled, "native").length > 0) continue;
    const next = jobFileOf(filled);
    if (notSupportedYet(next).length > unsupported || !suits(toShortPath(name), next)) continue;
    [file, job] = [filled, { ...next, fromPool: { ...job.fromPool, [name]: value } }];
  }
  return job;
}

/** @param name of a default, which a pool may hold by either name */
function hasDecided(job: CheckedProperties, name: string): boolean {
  if (SIZE.includes(toShortPath(name))) return SIZE.some((rival) => rival in job);
  return name in job || name in withLongNames(job) || (name === "shared" && "sharedWorkingDirectory" in job);
}

/** Warns of the defaults that yield to another property than their own, which the user may not expect. */
export function describeDroppedDefaults(
  { constraints }: Entries,
  written: CheckedProperties,
  job: JobFile,
  defaults: JobDefaults,
): string | undefined {
  const dropped: string[] = [];
  const drop = (name: string, value: unknown, cause: string): void => {
    if (!value || job.fromPool?.[name] !== undefined) return;
    dropped.push(
      `the default ${describeProperties({ [toShortPath(name)]: value })} of pool ${job.pool ?? DEFAULT_POOL} does not apply, because the job sets ${cause}`,
    );
  };
  const { wholeNodes, gpus } = sizeOf(job);
  if (!wholeNodes && gpus === 0 && written.gpus === undefined)
    drop("gpus", defaults["gpus"], "its CPU slots. It gets no GPU; for both, add --gpus N");
  if (!wholeNodes && written.gpus !== undefined && written.slots === undefined)
    drop("slotsPerNode", defaults["slotsPerNode"], "its GPUs; for both, add --slots N");
  if (isObject(constraints) && Object.keys(constraints).length === 0)
    drop("time", defaults["time"], "constraints; for a time limit, add --time");
  for (const name of ["resources", "outputs"] as const) {
    const [own, ofPool] = [withLongNames(written)[name], defaults[name]];
    if (!isObject(own) || !isObject(ofPool)) continue;
    for (const [key, value] of Object.entries(ofPool))
      if (!(key in own)) drop(`${name}.${key}`, value, `other ${name}; to keep it, set it too`);
  }
  return dropped.join("; ") || undefined;
}

function suits(name: string, job: JobFile): boolean {
  if (job.components !== undefined && job.ready !== undefined && !suitsServers(name)) return false;
  if (name === "shared") return hasSeveralParts(job);
  if (!SIZE.includes(name)) return true;
  // A launcher that starts eight ranks on a node expects eight GPUs there.
  return countRanksPerNode(job) <= Math.max(1, sizeOf(job).gpus);
}

/** 1 for a launcher that starts one for each GPU that it finds. */
function countRanksPerNode(job: JobFile): number {
  const [toolkit, nodes] = [toolkitOf(job), job.nodes ?? 1];
  if ("processCount" in toolkit) return toolkit.processCount / nodes;
  // The command lines of torchrun and Accelerate stay as they were typed.
  const [, perNode, total = 1] =
    /--nproc[-_]per[-_]node[= ](\d+)|--num[-_]processes[= ](\d+)/.exec(describeCommand(toolkit)) ?? [];
  const declared = "processesPerNode" in toolkit ? toolkit.processesPerNode : null;
  return declared ?? Number(perNode ?? Number(total) / nodes);
}
