import { specBy, writtenNumber } from "../../model/job/alternatives.ts";
import type { Fault } from "../../model/fault.ts";
import { describeGpus } from "../../model/job/gpu-kind.ts";
import { gpuPartOf, thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { describeMemory } from "../../model/node/inventory.ts";
import { formatInstant } from "../../model/text/instant.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { isBatchScript } from "../../model/job/batch-script.ts";
import { listNeededTools } from "../../model/job/needed-tools.ts";
import { SHARED_KIND } from "../../model/job/volume.ts";
import {
  describeHolder,
  gpusRequestedBy,
  quotasOf,
  type Asker,
  sumByQuota,
} from "../../model/queueing/quota.ts";
import { emptyNode } from "../placement/draft.ts";
import { environment } from "../placement/filters/environment.ts";
import { kind } from "../placement/filters/kind.ts";
import { shape } from "../placement/filters/shape.ts";
import { memoryRequestedBy, demandOn } from "../../state/capacity.ts";
import { possibleNodes } from "../../state/cloud/expected-node.ts";
import { brokenDependency } from "../../state/dependencies.ts";
import { byDomain } from "../../state/nodes/domains.ts";
import { describeRequestedKind, hasKind } from "../../state/nodes/node-kind.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Traits, FreeCapacity } from "../../state/planning/free-capacity.ts";
import { Visibility } from "../../state/visibility.ts";
import { count, describeShape, describeDemand } from "./demand.ts";
import { listComponents } from "../../model/job/components.ts";
import { sortHardestFirst } from "../placement/components.ts";
import { packComponents } from "../placement/packing.ts";
import { jobId, type PoolId } from "../../model/ids.ts";
import { pool as inPool } from "../placement/filters/pool.ts";
import { splitComponents } from "../../model/job/component-specs.ts";

/** A fault names at most this many pools; the rest are left out. */
const POOLS_LISTED_MAX = 10;
/** A fault names at most this many kinds of GPUs or labels. */
const KINDS_LISTED_MAX = 20;

/**
 * Whether the nodes that the mesh knows could ever run the job if nothing else ran. Returns no faults if so, else
 * every limit that the job breaks, with paths as in a job file.
 *
 * It counts all nodes of the pool that have registered once: lost nodes too, since they may come back, and unhealthy
 * GPUs, since they may heal. It also counts the machines that the mesh could make for the pool. One possible alternative
 * is enough.
 */
export function feasibility(view: StateView, spec: JobSpec, submittedBy = ""): Fault[] {
  const broken = brokenDependency(view, spec);
  if (broken !== null) {
    const found = `an invalid dependency (${broken})`;
    return [{ path: "after", found, allowed: "existing jobs that can still end that way" }];
  }
  const pools = new Set((spec.alternatives ?? listComponents(spec)).map(({ pool }) => pool));
  const plans = [...pools].flatMap((pool) => view.cloud.plans.get(pool) ?? []);
  const registered = [
    ...view.nodes.values().filter((node) => node.facts !== null),
    ...plans.flatMap((plan) => possibleNodes(plan, view)),
  ].map(emptyNode);
  if (spec.sidecars !== undefined) return faultsOfComponents(view, { spec, submittedBy }, registered);
  const faults: Fault[] = [];
  for (const number of (spec.alternatives ?? [spec]).keys()) {
    const found = faultsOf(view, { spec: specBy(spec, number), submittedBy }, registered);
    if (found.length === 0) return [];
    const written = writtenNumber(spec, number);
    // The same fault on spot machines and on others is told once.
    if (written !== number) continue;
    const place = written === 0 ? "" : `alternatives[${written - 1}].`;
    faults.push(...found.map((fault) => ({ ...fault, path: `${place}${fault.path}` })));
  }
  return faults;
}

/** The faults of each component alone, or else of all together. */
function faultsOfComponents(view: StateView, whole: Asker, registered: readonly FreeCapacity[]): Fault[] {
  const components = splitComponents(whole.spec, jobId(1)).map((spec, nth) => ({
    ...whole,
    id: jobId(1 + nth),
    spec,
  }));
  const alone = components.flatMap((one) =>
    faultsOf(view, one, registered).map((fault) => ({
      ...fault,
      path: `components.${one.spec.component?.name}.${fault.path}`,
    })),
  );
  if (alone.length > 0) return alone;
  const sorted = sortHardestFirst(components);
  const takes = (node: Traits, one: Asker): boolean =>
    [inPool, kind, environment, shape].every((filter) => filter.check(node, one));
  const packed = packComponents(sorted, registered, takes);
  if (packed === null) {
    const found = components
      .map(({ spec }) => `${spec.component?.name} needs ${describeDemand(spec)}`)
      .join(", ");
    const sizes = [...new Set(components.map(({ spec }) => spec.pool))].map((name) =>
      describePoolSize(view, name, registered),
    );
    return [
      {
        path: "components",
        found,
        allowed: `components that fit at the same time: ${sizes.join(", ")}; give one of them less, or another pool`,
      },
    ];
  }
  const takings = sorted.map((job, nth) => ({
    job,
    gpus: (packed[nth] ?? []).reduce((sum, { record }) => sum + demandOn(job.spec.shape, record).gpus, 0),
  }));
  return [...sumByQuota(view.quotas, takings)].flatMap(([quota, thousandths]) => {
    const gpus = thousandths / WHOLE_GPU;
    const allowed = `at most ${quota.gpus}: the quota of ${describeHolder(quota)} in pool ${quota.pool}`;
    return gpus > (quota.gpus ?? Infinity)
      ? { path: "components", found: `${count(gpus, "GPU")} together`, allowed }
      : [];
  });
}

function describePoolSize({ cloud }: StateView, name: PoolId, registered: readonly FreeCapacity[]): string {
  const nodes = registered.filter(({ traits }) => traits.pool === name);
  const [gpus = 0, slots = 0] = [GPUS, SLOTS].map(({ of }) =>
    nodes.reduce((sum, { traits }) => sum + of(traits), 0),
  );
  return `pool ${name} ${cloud.plans.has(name) ? "may have" : "has"} ${count(nodes.length, "node")} with ${GPUS.name(gpus)} and ${SLOTS.name(slots)} in all`;
}

/** The faults of the alternative that the spec goes by. */
function faultsOf(view: StateView, job: Asker, registered: readonly FreeCapacity[]): Fault[] {
  const { spec } = job;
  const aboveQuota = quotaFaults(view, job, gpusRequestedBy(spec), "in all");
  if (aboveQuota.length > 0) return aboveQuota;
  const nodes = registered.filter((node) => node.record.facts?.pool === spec.pool);
  if (nodes.length === 0) return [noPool(view, job, registered)];

  // It does not matter who asks, because reservations end.
  const anyone = { spec, submittedBy: "" };
  const suitable = nodes.filter((node) => kind.check(node.traits, anyone));
  if (suitable.length === 0) return kindFaults(nodes, spec);
  const capable = suitable.filter((node) => shape.check(node.traits, anyone));
  if (capable.length === 0) return [...countFaults(view, suitable, spec, ""), ...shapeFaults(suitable, spec)];
  const each = describeShape(spec);
  const tooFew = countFaults(view, capable, spec, each === "" ? "" : ` with ${each}`);
  if (tooFew.length > 0) return tooFew;
  const unfit = [...environmentFaults(view, capable, spec), ...sharingFaults(view, capable, spec)];
  if (unfit.length > 0 || spec.shape.kind !== "wholeNode") return unfit;
  const smallest = capable.map(({ traits }) => traits.freeGpus).toSorted((a, b) => a - b);
  const held = smallest.slice(0, spec.nodeCount).reduce((sum, gpus) => sum + gpus, 0);
  return quotaFaults(view, job, held, "on whole nodes");
}

/** A fault if too few of the nodes can run the job's uploaded environment. */
function environmentFaults(view: StateView, nodes: readonly FreeCapacity[], spec: JobSpec): Fault[] {
  const anyone = { spec, submittedBy: "" };
  const isFit = ({ traits }: FreeCapacity): boolean => environment.check(traits, anyone);
  const unfit = nodes.find((node) => !isFit(node));
  if (unfit === undefined || countFaults(view, nodes.filter(isFit), spec, "").length === 0) return [];
  const found = `node ${unfit.record.id}, which ${environment.explain(unfit, anyone, view)}`;
  const allowed = "another pool, or --setup 'pip install -r requirements.txt' instead";
  return [{ path: "--upload-env", found, allowed }];
}

function sharingFaults(view: StateView, nodes: readonly FreeCapacity[], spec: JobSpec): Fault[] {
  if (!listNeededTools(spec).includes(SHARED_KIND)) return [];
  const findCure = ({ traits }: FreeCapacity) => traits.kind?.missing.get(SHARED_KIND);
  const unfit = nodes.find((node) => findCure(node) !== undefined);
  const able = nodes.filter((node) => findCure(node) === undefined);
  if (unfit === undefined || (able.length > 0 && countFaults(view, able, spec, "").length === 0)) return [];
  const option = isBatchScript(spec) ? "gpumesh job submit --no-shared" : "--no-shared";
  return [
    {
      path: "shared",
      found: `one working directory for ${spec.nodeCount} nodes, which node ${unfit.record.id} cannot mount: ${findCure(unfit)}`,
      allowed: `nodes that can; or ${option}, if no node reads a file that another writes`,
    },
  ];
}

function quotaFaults(view: StateView, job: Asker, held: number, where: string): Fault[] {
  const exceeded = quotasOf(view.quotas, job).find(({ gpus }) => held > (gpus ?? Infinity));
  if (exceeded === undefined) return [];
  const together = job.spec.nodeCount > 1 ? ` on all ${job.spec.nodeCount} nodes together` : "";
  const allowed = `at most ${exceeded.gpus}${together}: the quota of ${describeHolder(exceeded)} in pool ${job.spec.pool}`;
  return [{ path: "gpus", found: `${count(held, "GPU")} ${where}`, allowed }];
}

/** Finds a fault where the job could not end before its deadline if it began as early as it may. `now` is in Unix ms. */
export function deadlineFaults({ begin = 0, deadline, maxRunSeconds = 0 }: JobSpec, now: number): Fault[] {
  const first = Math.max(now, begin) + maxRunSeconds * 1_000;
  if (deadline === undefined || deadline > first) return [];
  const shorter =
    maxRunSeconds === 0
      ? ""
      : `, or a shorter time: the job may run for ${maxRunSeconds} s from ${begin > now ? "its begin time" : "now"} on`;
  const allowed = `${formatInstant(first + 1_000)} or later${shorter}`;
  return [{ path: "deadline", found: formatInstant(deadline), allowed }];
}

/** @param has describes the nodes that were counted, for example ` with 8 GPUs` */
function countFaults(
  { cloud }: StateView,
  nodes: readonly FreeCapacity[],
  spec: JobSpec,
  has: string,
): Fault[] {
  const { nodeCount, pool, sameLabel } = spec;
  const most = Math.max(...byDomain(nodes, sameLabel).map(({ length }) => length));
  if (nodeCount <= most) return [];
  const where = `${sameLabel === undefined ? "" : `the largest ${sameLabel} of `}pool ${pool}`;
  const allowed = `at most ${most}: ${where} ${cloud.plans.has(pool) ? "may have" : "has"} ${count(most, nodeOf(spec))}${has}`;
  return [{ path: "nodes", found: String(nodeCount), allowed }];
}

/** `such node` where the job asks for a kind of node, because only nodes of that kind are counted. */
function nodeOf(spec: JobSpec): string {
  return describeRequestedKind(spec) === "" && (spec.nodeLabels ?? spec.nodeNames) === undefined
    ? "node"
    : "such node";
}

/**
 * The faults where no node is of the kind that the job asks for. They name what no node has. Where each label exists
 * but no node has all of them, the fault names all labels.
 */
function kindFaults(nodes: readonly FreeCapacity[], spec: JobSpec): Fault[] {
  const { nodeLabels = [], sameLabel, pool } = spec;
  const asked = describeRequestedKind(spec);
  const kinds = nodes.flatMap(({ traits }) => traits.kind ?? []);
  const listed = (all: readonly string[]): string =>
    `${[...new Set(all)].toSorted().slice(0, KINDS_LISTED_MAX).join("; ") || "none"}: what pool ${pool} has`;
  const faults: Fault[] = [];
  if (!kinds.some(({ gpus }) => hasKind(gpus, spec))) {
    const allowed = listed(kinds.map(({ gpus }) => describeGpus(gpus)));
    faults.push({ path: "gpu", found: asked, allowed });
  }
  const labels = kinds.flatMap((one) => one.labels);
  const unknown = nodeLabels.filter((label) => !labels.includes(label));
  if (unknown.length > 0)
    faults.push({ path: "nodeLabels", found: unknown.join(", "), allowed: listed(labels) });
  if (sameLabel !== undefined && !kinds.some(({ domains }) => domains.has(sameLabel))) {
    const allowed = listed(kinds.flatMap(({ domains }) => [...domains.keys()]));
    faults.push({ path: "sameLabel", found: sameLabel, allowed });
  }
  const { spot } = spec;
  if (spot !== undefined && !kinds.some((one) => one.spot === (spot === "only")))
    faults.push({
      path: "spot",
      found: spot,
      allowed: `${spot === "only" ? "never" : "only"}: all machines of pool ${pool} are ${spot === "only" ? "dedicated" : "spot machines"}`,
    });
  if (faults.length > 0) return faults;
  if (spec.nodeNames !== undefined)
    return [
      {
        path: spec.nodeNames.only === undefined ? "excludeNodes" : "nodelist",
        found: "a choice that leaves no suitable node",
        allowed: listed(nodes.map(({ record }) => record.id)),
      },
    ];
  const labelled = [...nodeLabels, ...(sameLabel === undefined ? [] : [sameLabel])];
  const path = nodeLabels.length > 0 ? "nodeLabels" : "sameLabel";
  const allowed = `labels that a single node of pool ${pool} has${asked === "" ? "" : ` with ${asked}`}`;
  return [{ path, found: labelled.join(", "), allowed }];
}

function noPool(view: StateView, { spec, submittedBy }: Asker, registered: readonly FreeCapacity[]): Fault {
  const all = [...registered.map((node) => node.record.facts?.pool ?? ""), ...view.cloud.plans.keys()];
  const visibility = Visibility.forSubmitter(view, submittedBy);
  const pools = [...new Set(all)].filter((pool) => visibility.showsPool(pool)).toSorted();
  const allowed =
    pools.length === 0
      ? "no pool yet: the mesh has no node that has registered"
      : `${pools.slice(0, POOLS_LISTED_MAX).join(", ")}: pool ${spec.pool} has no node yet`;
  return { path: "pool", found: spec.pool, allowed };
}

/**
 * The faults where no node is large enough. They name each quantity of which no node has enough. If there is none,
 * they name the first quantity that no node has together with the ones before it.
 */
function shapeFaults(nodes: readonly FreeCapacity[], spec: JobSpec): Fault[] {
  const { shape: wanted, pool } = spec;
  const none = `no ${nodeOf(spec)} of pool ${pool}`;
  const [gpus, slots] = wanted.kind === "wholeNode" ? [wanted.gpusAtLeast, 0] : [wanted.gpus, wanted.slots];
  // A job has one MIG device, and `kindFaults` has already checked that there is one of its profile.
  const ofGpus = gpuPartOf(wanted)?.kind === "mig" ? 0 : (gpus * thousandthsEach(wanted)) / WHOLE_GPU;
  const asked: readonly (readonly [Quantity, number])[] = [
    [GPUS, ofGpus],
    [SLOTS, slots],
    [MEMORY, memoryRequestedBy(wanted)],
  ];
  const fault = ({ path, write }: Quantity, found: number, most: number, why: string): Fault => {
    return {
      path,
      found: write(found),
      allowed: `${most === 0 ? "only" : "at most"} ${write(most)}: ${why}`,
    };
  };
  const alone = asked.flatMap(([quantity, found]) => {
    const { of, name } = quantity;
    const largest = nodes.reduce((best, node) => (of(node.traits) > of(best.traits) ? node : best));
    const most = of(largest.traits);
    const why =
      quantity === GPUS && most === 0
        ? `${none} has any; on a machine with GPUs, gpumesh node probe says why they are not seen`
        : `${none} has more, ${largest.record.id} has ${name(most)}`;
    return found <= most ? [] : [fault(quantity, found, most, why)];
  });
  if (alone.length > 0) return alone;

  let left = nodes;
  const had: string[] = [];
  for (const [quantity, found] of asked) {
    const most = Math.max(...left.map(({ traits }) => quantity.of(traits)));
    if (found > most) return [fault(quantity, found, most, `${none} with ${had.join(" and ")} has more`)];
    left = left.filter(({ traits }) => quantity.of(traits) >= found);
    if (found > 0) had.push(quantity.name(found));
  }
  throw new Error(`a node of pool ${pool} is large enough`);
}

/** A quantity that nodes have, with its path in a job file and its text in a message. */
interface Quantity {
  readonly path: string;
  readonly of: (node: Traits) => number;
  readonly write: (amount: number) => string;
  readonly name: (amount: number) => string;
}

const GPUS: Quantity = {
  path: "gpus",
  of: ({ freeGpus }) => freeGpus,
  write: String,
  name: (amount) => count(amount, "GPU"),
};
const SLOTS: Quantity = {
  path: "slots",
  of: ({ freeSlots }) => freeSlots,
  write: String,
  name: (amount) => count(amount, "CPU slot"),
};
const MEMORY: Quantity = {
  path: "memory",
  of: ({ freeMemoryMiB }) => freeMemoryMiB,
  write: describeMemory,
  name: (amount) => `${describeMemory(amount)} of memory for jobs`,
};
