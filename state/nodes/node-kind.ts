import { defined } from "../../model/defined.ts";
import { areOfKind, describeGpuKind, gpuTraitsOf, type GpuTraits } from "../../model/job/gpu-kind.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Platform } from "../../model/job/uploaded-environment.ts";
import type { Volume } from "../../model/job/volume.ts";
import { FIRST_SITE, type NodeFacts } from "../../model/node/node.ts";
import { domainsOf } from "../../model/node/node-label.ts";
import { gpuPartOf } from "../../model/job/gpu-part.ts";

/** What jobs may ask of a node besides its pool. Jobs do not change it. */
export interface NodeKind {
  readonly gpus: GpuTraits;
  /** Its cloud may take it away. */
  readonly spot: boolean;
  readonly site: number;
  readonly choice?: string;
  /** `key=value`, sorted. */
  readonly labels: readonly string[];
  /** The node's value for each key of a label: see `domainsOf`. */
  readonly domains: ReadonlyMap<string, string>;
  /** The kinds of volumes that it cannot mount, each with the reason as in `VolumeSupport`. */
  readonly missing: ReadonlyMap<string, string>;
  readonly platform: Platform;
  /** Equal for equal kinds only. */
  readonly key: string;
}

/** A cache: facts never change, and their kind is needed whenever the node gives or takes something. */
const known = new WeakMap<NodeFacts, NodeKind>();

export function kindOf(facts: NodeFacts): NodeKind {
  const before = known.get(facts);
  if (before !== undefined) return before;
  const gpus = gpuTraitsOf(facts.inventory.gpus);
  const { labels = [], site = FIRST_SITE, choice, architecture, canMount } = facts;
  const platform = defined({ architecture, ...(canMount === false && { canMount }) });
  const missing = new Map<string, string>();
  for (const volumes of facts.volumes ?? [])
    if (volumes.missing !== undefined) missing.set(volumes.kind, volumes.missing);
  const key = JSON.stringify([
    gpus.names,
    gpus.sizes,
    gpus.mig,
    facts.spot,
    site,
    labels,
    [...missing.keys()],
    platform,
    ...(choice === undefined ? [] : [choice]),
  ]);
  const kind = {
    gpus,
    spot: facts.spot,
    site,
    labels,
    domains: domainsOf(labels),
    missing,
    platform,
    key,
    ...defined({ choice }),
  };
  known.set(facts, kind);
  return kind;
}

/** Whether the node is of the kind that the job asks for, even if it is full now. */
export function suits(
  { gpus, spot, labels, domains }: NodeKind,
  job: Pick<JobSpec, "shape" | "gpu" | "spot" | "nodeLabels" | "sameLabel">,
): boolean {
  return (
    hasKind(gpus, job) &&
    (job.spot === undefined || (job.spot === "only") === spot) &&
    (job.nodeLabels?.every((label) => labels.includes(label)) ?? true) &&
    (job.sameLabel === undefined || domains.has(job.sameLabel))
  );
}

/** @param name null for any node that the job does not name */
export function allowsName({ nodeNames }: Pick<JobSpec, "nodeNames">, name: string | null): boolean {
  return (nodeNames?.only?.includes(name ?? "") ?? true) && !nodeNames?.except?.includes(name ?? "");
}

/** Why the node cannot mount all of these volumes, as the end of a sentence that begins with its name; null if it can. */
export function whyNotMounted({ missing }: NodeKind, volumes?: readonly Volume[]): string | null {
  if (missing.size === 0 || volumes === undefined) return null;
  const kinds = new Set(volumes.map(({ kind }) => kind).filter((kind) => missing.has(kind)));
  if (kinds.size === 0) return null;
  const reasons = new Set([...kinds].map((kind) => missing.get(kind)));
  return `cannot mount ${[...kinds].join(" and ")} volumes: ${[...reasons].join("; ")}`;
}

/** Whether its GPUs, or some of their MIG devices, are of the kind that the job asks for. */
export function hasKind(gpus: GpuTraits, { shape, gpu }: Pick<JobSpec, "shape" | "gpu">): boolean {
  const part = gpuPartOf(shape);
  return (
    (gpu === undefined || areOfKind(gpus, gpu)) && (part?.kind !== "mig" || gpus.mig.includes(part.profile))
  );
}

/** As written in a job file: `A100`, `1g.10gb`. Empty if the job asks for no kind. */
export function describeRequestedKind({ shape, gpu }: Pick<JobSpec, "shape" | "gpu">): string {
  const part = gpuPartOf(shape);
  return [
    ...(gpu === undefined ? [] : [describeGpuKind(gpu)]),
    ...(part?.kind === "mig" ? [part.profile] : []),
  ].join(" ");
}
