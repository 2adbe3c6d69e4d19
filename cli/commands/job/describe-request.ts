import { count } from "../../../scheduler/explain/demand.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { describeProperties } from "../../../model/text/properties.ts";
import { span } from "../../../model/text/span.ts";
import type { Job } from "../../client/client.ts";

const readSpec = ({ specJson }: Job): Partial<JobSpec> => JSON.parse(specJson || "{}") as Partial<JobSpec>;

/** The rows of `job show` on the job's resources. */
export function requestFacts(job: Job): Readonly<Record<string, string>> {
  const { shape, maxRunSeconds, fromPool } = readSpec(job);
  const whole = shape?.kind === "wholeNode" ? ", on whole nodes" : "";
  return {
    GPUs: job.gpus ? `${job.gpus}${whole}` : "",
    "time limit": maxRunSeconds === undefined ? "" : span(maxRunSeconds * 1_000),
    "from pool": describeProperties(fromPool),
  };
}

/** Tells a submitter how many GPUs the job takes, and which values come from its pool; empty for neither. */
export function describeRequest(job: Job): string {
  const { shape, fromPool } = readSpec(job);
  const gpus = job.gpus ?? (shape?.kind === "share" && !shape.part ? shape.gpus * job.nodeCount : undefined);
  const each = job.array === null ? "" : " for each task";
  const nodes = count(job.nodeCount, "node");
  const takes =
    shape?.kind === "wholeNode"
      ? gpus !== 0 &&
        `takes ${gpus === undefined ? "all GPUs" : `${count(gpus, "GPU")}, all`} of ${nodes}${each} (for fewer: --gpus N)`
      : gpus && `takes ${count(gpus, "GPU")}${each}`;
  const defaults = fromPool && `has from pool ${job.pool}: ${describeProperties(fromPool)}`;
  const parts = [takes, defaults].filter(Boolean);
  return parts.length === 0 ? "" : `job ${job.id} ${parts.join(", and ")}`;
}
