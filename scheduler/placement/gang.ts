import type { PlannedPart } from "../../model/command.ts";
import type { NodeId } from "../../model/ids.ts";
import type { JobRecord, JobSpec } from "../../model/job/job.ts";
import { needsSharing } from "../../model/job/volume.ts";
import { LEVELS } from "../../model/node/node-label.ts";
import { demandOn } from "../../state/capacity.ts";
import { areTogether, byDomain } from "../../state/nodes/domains.ts";
import type { NodeGroup } from "../../state/indexes/node-index.ts";
import { findStopFor } from "../../state/nodes/planned-stops.ts";
import { blamedNodes } from "../../state/nodes/suspicion.ts";
import type { FreeCapacity, Traits } from "../../state/planning/free-capacity.ts";
import { chooseFor } from "./choose-gpus.ts";
import type { Draft } from "./draft.ts";
import { firstObjection } from "./filters.ts";
import { nodesWithFiles, orderGang, spotLast, wholeHolders } from "./near-checkpoint.ts";
import { rendezvousPort } from "./rendezvous-port.ts";
import { orderFor, type GroupOrder } from "./scores.ts";

export interface PlacedParts {
  readonly parts: readonly PlannedPart[];
  readonly rendezvousPort: number;
}

export type Placement =
  /** `sidecars` is only in a placement of components. */
  | (PlacedParts & { readonly kind: "placed"; readonly sidecars?: readonly PlacedParts[] })
  /** `fits` nodes would take a part of the job now. */
  | { readonly kind: "waits"; readonly fits: number };

/**
 * Places attempt number `attempt` of the job on the draft: the whole gang or nothing. Each of `nodeCount` nodes gets
 * one part.
 *
 * The nodes are as near to each other as capacity allows, unless the job is spread. Among equally near nodes the scores
 * decide, then the names. A node where the job has failed before is used only if there are not enough others, and
 * so is one that the job would have to leave at a planned stop. The parts are sorted by node name,
 * except as `orderGang` says, and the first node is the head.
 *
 * Nodes are evaluated by groups, so the cost grows with the differences between nodes and not with their number.
 *
 * @param mayTake whether the job may have this many GPUs. It matters for whole nodes, which may differ in their GPUs.
 * @param isNear the only nodes that it may take; absent for all
 */
export function findPlacement(
  draft: Draft,
  job: JobRecord,
  attempt = job.attempts + 1,
  mayTake: (spec: JobSpec, gpus: number) => boolean = () => true,
  isNear?: (node: Traits) => boolean,
): Placement {
  const { spec } = job;
  const groups = [...draft.groups(job)].filter(
    ({ traits }) => firstObjection(traits, job) === null && isNear?.(traits) !== false,
  );
  const allowed = byDomain(groups, spec.sameLabel);
  const fits = Math.max(0, ...allowed.map(countNodes));
  if (fits < spec.nodeCount) return { kind: "waits", fits };

  const usual = chooseNodes(draft, job, allowed, mayTake);
  return placeOn(draft, job, attempt, avoidStops(draft, job, { usual, allowed, mayTake }));
}

interface Choice {
  /** The best nodes but for planned stops. */
  readonly usual: readonly FreeCapacity[];
  /** The nodes that fit, by the domains that the gang must not cross. */
  readonly allowed: readonly (readonly NodeGroup[])[];
  readonly mayTake: (spec: JobSpec, gpus: number) => boolean;
}

/** The nodes on which the job meets no planned stop, or else the latest. That is worth no failing node, and no further site. */
function avoidStops(
  draft: Draft,
  job: JobRecord,
  { usual, allowed, mayTake }: Choice,
): readonly FreeCapacity[] {
  const { now } = draft;
  const { spec } = job;
  if (now === undefined || usual.every(({ traits }) => traits.stops.length === 0)) return usual;
  const stopsAt = ({ traits }: Pick<NodeGroup, "traits">): number =>
    findStopFor(traits.stops, job, now)?.at ?? Infinity;
  const usualStop = Math.min(...usual.map(stopsAt));
  const laterStops = [...new Set(allowed.flat().map(stopsAt))].filter((at) => at > usualStop);
  for (const at of laterStops.toSorted((a, b) => b - a)) {
    const open = allowed.map((groups) => groups.filter((group) => stopsAt(group) >= at));
    const nodes = chooseNodes(draft, job, open, mayTake);
    const gpus = nodes.reduce((sum, { traits }) => sum + traits.freeGpus, 0);
    const isPossible = nodes.length > 0 && (spec.shape.kind === "share" || mayTake(spec, gpus));
    if (isPossible && countRisks(nodes, job) <= countRisks(usual, job)) return nodes;
  }
  return usual;
}

function countRisks(nodes: readonly FreeCapacity[], job: JobRecord): number {
  const failing = nodes.filter(
    ({ record, traits }) => traits.keepsFailing || blamedNodes(job).has(record.id),
  );
  const sites = new Set(nodes.map(({ traits }) => traits.kind?.site));
  return failing.length + sites.size;
}

/** Empty if no domain has enough nodes. */
function chooseNodes(
  draft: Draft,
  job: JobRecord,
  allowed: Choice["allowed"],
  mayTake: Choice["mayTake"],
): readonly FreeCapacity[] {
  const { spec } = job;
  const isTrusted = ({ record }: FreeCapacity): boolean => !blamedNodes(job).has(record.id);
  const wanted = nodesWithFiles(draft, job).filter(isTrusted);
  const nodes = nearest(allowed, job, { order: orderFor(draft, spec), mayTake, wanted });
  const [first] = nodes;
  const holders = wholeHolders(draft, job).filter(isTrusted);
  if (first === undefined || holders.length === 0 || wanted.includes(first)) return nodes;
  // A holder needs no network for the restore. It is taken only where that costs no packing.
  const packing = orderFor(draft, spec, { breaksTies: false });
  const isAsGood = (node: FreeCapacity): boolean =>
    packing(node, first) <= 0 &&
    spotLast(node, first) <= 0 &&
    (spec.shape.kind === "share" || mayTake(spec, node.freeGpus.length));
  const holder = findIn(allowed.flat(), holders, holders.length).find(isAsGood);
  return [holder ?? first];
}

/**
 * The best nodes of one domain.
 *
 * The search begins at the nearest level where any domain has enough nodes. It takes the domain with the fewest free
 * GPUs, so that the others stay free for larger gangs. A job that is spread gets the domain with the most free GPUs,
 * at any level.
 *
 * Whole nodes must not have more GPUs than the job may have. If all domains have more, any domain is taken.
 */
function nearest(
  allowed: readonly (readonly NodeGroup[])[],
  job: JobRecord,
  {
    order,
    mayTake,
    wanted,
  }: {
    readonly order: GroupOrder;
    readonly mayTake: (spec: JobSpec, gpus: number) => boolean;
    /** The gang has these, or one of them for a shared folder, if it is then as near. */
    readonly wanted: readonly FreeCapacity[];
  },
): readonly FreeCapacity[] {
  const { spec } = job;
  const { nodeCount, shape } = spec;
  const blamed = blamedNodes(job);
  const most = needsSharing(spec) ? 1 : nodeCount;
  let nodes: readonly FreeCapacity[] = [];
  let forWantOfOthers: readonly FreeCapacity[] | null = null;
  for (const domains of domainsByNearness(allowed, spec)) {
    const large = domains.filter((groups) => countNodes(groups) >= nodeCount);
    const lacks = (domain: readonly NodeGroup[]): number => -findIn(domain, wanted, most).length;
    for (const domain of large.toSorted((a, b) => lacks(a) - lacks(b) || compareDomains(a, b, spec, order))) {
      nodes = firstNodes(domain, { count: nodeCount, order, blamed });
      const kept = findIn(domain, wanted, most);
      if (kept.length > 0) {
        const names = new Set(kept.map(({ record }) => record.id));
        const others = firstNodes(domain, { count: nodeCount - kept.length, order, blamed, except: names });
        nodes = [...kept, ...others];
      }
      const gpus = nodes.reduce((sum, { freeGpus: free }) => sum + free.length, 0);
      if (shape.kind !== "share" && !mayTake(spec, gpus)) continue;
      if (!nodes.some(({ record }) => blamed.has(record.id))) return nodes;
      forWantOfOthers ??= nodes;
    }
  }
  return forWantOfOthers ?? nodes;
}

function findIn(
  groups: readonly NodeGroup[],
  wanted: readonly FreeCapacity[],
  most: number,
): readonly FreeCapacity[] {
  if (wanted.length === 0) return wanted;
  const names = new Set(
    groups
      .values()
      .flatMap((group) => group.nodes())
      .map(({ record }) => record.id),
  );
  return wanted.filter(({ record }) => names.has(record.id)).slice(0, most);
}

/** The domains of each level of labels within a site, then the sites, then all nodes. */
function* domainsByNearness(
  allowed: readonly (readonly NodeGroup[])[],
  { nodeCount, spread }: JobSpec,
): Generator<typeof allowed> {
  if (nodeCount > 1) {
    const sites = allowed.flatMap((groups) => [
      ...Map.groupBy(groups, ({ traits }) => traits.kind?.site).values(),
    ]);
    for (const level of spread === true ? [] : LEVELS)
      yield sites.flatMap((groups) => byDomain(groups, level));
    if (sites.length > allowed.length) yield sites;
  }
  yield allowed;
}

function compareDomains(
  a: readonly NodeGroup[],
  b: readonly NodeGroup[],
  spec: JobSpec,
  order: GroupOrder,
): number {
  const toGive = freeGpus(a) - freeGpus(b) || countNodes(a) - countNodes(b);
  return (spec.spread === true ? -toGive : toGive) || order(best(a, order), best(b, order));
}

export function countNodes(groups: readonly NodeGroup[]): number {
  return groups.reduce((sum, { size }) => sum + size, 0);
}

function freeGpus(groups: readonly NodeGroup[]): number {
  return groups.reduce((sum, { size, traits }) => sum + size * traits.freeGpus, 0);
}

function best(groups: readonly NodeGroup[], order: GroupOrder): NodeGroup {
  return groups.reduce((one, other) => (order(other, one) < 0 ? other : one));
}

/** Places the gang on these nodes, which are sorted by name and all have capacity for one part. */
export function placeOn(
  draft: Draft,
  job: JobRecord,
  attempt: number,
  nodes: readonly FreeCapacity[],
): Placement {
  const { id, spec } = job;
  const chosen = orderGang(draft, job, nodes);
  const [head] = chosen;
  if (head === undefined) throw new Error(`job ${id} asks for no node`);
  const port = rendezvousPort(head, id, attempt);
  const parts = chosen.map((node) => partOn(node, spec));
  draft.take({ job: id, attempt, spec, parts, rendezvousPort: port });
  return { kind: "placed", parts, rendezvousPort: port };
}

/** Places the job in the place that is kept for it, or not at all. */
export function placeInReservation(draft: Draft, job: JobRecord, attempt: number): Placement {
  const { state, spec } = job;
  const reserved = state.kind === "queued" ? (state.room ?? []) : [];
  const nodes = reserved.flatMap(({ node }) => draft.node(node) ?? []);
  const free = nodes.filter(({ traits }) => firstObjection(traits, job) === null);
  return free.length < spec.nodeCount || !areTogether(free, spec.sameLabel)
    ? { kind: "waits", fits: free.length }
    : placeOn(draft, job, attempt, free);
}

/** Whether the job has failed before on a node that is reserved for it. */
export function hasFailedInReservation(job: JobRecord): boolean {
  const { state } = job;
  return state.kind === "queued" && state.room?.some(({ node }) => blamedNodes(job).has(node)) === true;
}

/**
 * The best nodes of the groups, as many as the job needs, sorted by name. Blamed nodes only fill up what is missing.
 */
function firstNodes(
  groups: readonly NodeGroup[],
  {
    count,
    order,
    blamed,
    except,
  }: {
    readonly count: number;
    readonly order: GroupOrder;
    readonly blamed: ReadonlySet<NodeId>;
    readonly except?: ReadonlySet<NodeId>;
  },
): FreeCapacity[] {
  const first = best(groups, order);
  const isEnough = first.size >= count + blamed.size + (except?.size ?? 0);
  const searched = isEnough ? [first] : groups.toSorted(order);
  const nodes = (areBlamed: boolean): IteratorObject<FreeCapacity> =>
    searched
      .values()
      .flatMap((group) => group.nodes())
      .filter(({ record }) => blamed.has(record.id) === areBlamed && !except?.has(record.id));
  const chosen = [...nodes(false).take(count)];
  if (chosen.length < count) chosen.push(...nodes(true).take(count - chosen.length));
  return chosen.toSorted((a, b) => (a.record.id < b.record.id ? -1 : 1));
}

export function partOn(node: FreeCapacity, { shape }: JobSpec): PlannedPart {
  const { record } = node;
  const { gpus, slots } = demandOn(shape, record);
  return {
    node: record.id,
    session: record.session,
    placeable: record.placeable,
    gpus: chooseFor(node, shape, gpus),
    slots,
  };
}
