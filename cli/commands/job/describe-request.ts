import { count } from "../../../scheduler/explain/demand.ts";
import { toShortPath } from "../../../model/job/long-names.ts";
import { FRAMEWORK_LAUNCHERS } from "../../../model/job/toolkit.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { describeProperties } from "../../../model/text/properties.ts";
import { describeTimeLimit } from "../../../model/text/time-limit.ts";
import type { Job } from "../../client/client.ts";

const readSpec = ({ specJson }: Job): Partial<JobSpec> => JSON.parse(specJson || "{}") as Partial<JobSpec>;

/** The rows of `job show` on the job's resources. */
export function requestFacts(job: Job): Readonly<Record<string, string>> {
  const { shape, fromPool } = readSpec(job);
  const whole = shape?.kind === "wholeNode" && job.components.length === 0 ? ", on whole nodes" : "";
  return {
    GPUs: job.gpus ? `${job.gpus}${whole}` : "",
    "time limit": describeTimeLimit(job),
    "from pool": describeDefaults(fromPool),
  };
}

/** The row of `job show` on how the job starts, by the name that a job file has for it. A plain command has none. */
export function startFacts(job: Job): Readonly<Record<string, string>> {
  const { toolkit } = readSpec(job);
  if (job.toolkit === "" || job.toolkit === "customToolkit") return {};
  if (job.toolkit === "customMpi") return { launcher: "mpi" };
  if (job.toolkit === "everyNode")
    return { launcher: (toolkit?.kind === "everyNode" ? toolkit.framework : undefined) ?? "on each node" };
  const isLauncher = [...FRAMEWORK_LAUNCHERS, "horovod"].includes(job.toolkit);
  return { [isLauncher ? "launcher" : "toolkit"]: job.toolkit };
}

/** Tells a submitter how many GPUs the job takes, and which values come from its pool; empty for neither. */
export function describeRequest(job: Job): string {
  const { shape, fromPool } = readSpec(job);
  const gpus = job.gpus ?? (shape?.kind === "share" && !shape.part ? shape.gpus * job.nodeCount : undefined);
  const each = job.array === null ? "" : " for each task";
  const nodes = count(job.nodeCount, "node");
  const takes =
    job.components.length > 0
      ? job.gpus && `takes ${count(job.gpus, "GPU")} in ${job.components.length} components`
      : shape?.kind === "wholeNode"
        ? gpus !== 0 &&
          `takes ${gpus === undefined ? "all GPUs" : `${count(gpus, "GPU")}, all`} of ${nodes}${each} (for fewer: --gpus N)`
        : gpus && `takes ${count(gpus, "GPU")}${each}`;
  const defaults = fromPool && `has from pool ${job.pool}: ${describeDefaults(fromPool)}`;
  const parts = [takes, defaults].filter(Boolean);
  return parts.length === 0 ? "" : `job ${job.id} ${parts.join(", and ")}`;
}

/** A pool keeps some of its defaults by their long names. */
function describeDefaults(defaults: JobSpec["fromPool"] = {}): string {
  return describeProperties(
    Object.fromEntries(Object.entries(defaults).map(([name, value]) => [toShortPath(name), value])),
  );
}
