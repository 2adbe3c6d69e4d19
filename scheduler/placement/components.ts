import { defined } from "../../model/defined.ts";
import { jobId } from "../../model/ids.ts";
import { isSidecar } from "../../model/job/components.ts";
import { dropReservation } from "../../model/job/job-reservation.ts";
import type { JobRecord, JobSpec, ReservedPart } from "../../model/job/job.ts";
import { gpusNeeded } from "../../model/queueing/need.ts";
import { gpusRequestedBy, type Taking } from "../../model/queueing/quota.ts";
import type { Traits, FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { Draft } from "./draft.ts";
import { firstObjection } from "./filters.ts";
import { findPlacement, placeInReservation, placeOn, type PlacedParts, type Placement } from "./gang.ts";
import { packComponents } from "./packing.ts";
import { LEVELS } from "../../model/node/node-label.ts";
import { splitComponents } from "../../model/job/component-specs.ts";

type View = Pick<PlanView, "liveJob">;
type MayTake = (spec: JobSpec, gpus: number) => boolean;
type Placed = Extract<Placement, { readonly kind: "placed" }>;

const WAITS = { kind: "waits", fits: 0 } as const;

/**
 * Each component of a queued or supposed job as a plain job, the main one first. It has its own nodes' history, its own parts of the
 * reservation, and else the rights of the whole. A plain job is its only component.
 */
export function listPlanned(view: View, job: JobRecord): readonly JobRecord[] {
  if (job.spec.sidecars === undefined) return [job];
  const [main, ...sidecars] = splitComponents(job.spec, job.id);
  const { steps: _, diskShortages: __, ...whole } = job;
  const others = sidecars.map((spec, nth): JobRecord => {
    const id = jobId(job.id + 1 + nth);
    const stored = view.liveJob(id);
    const {
      history = [],
      diskShortages,
      state = job.state,
    } = stored?.spec.component?.main === job.id ? stored : {};
    const own = {
      id,
      spec: { ...spec, ...defined({ after: main.after }) },
      history,
      ...defined({ diskShortages }),
    };
    return { ...whole, ...own, state: job.state.kind === "queued" ? job.state : state };
  });
  return [{ ...job, spec: main }, ...others].map((one) => {
    if (one.state.kind !== "queued" || one.state.room === undefined) return one;
    const parts = listOwnParts(one, one.state.room);
    return { ...one, state: parts.length === 0 ? dropReservation(one.state) : { ...one.state, room: parts } };
  });
}

/** A job, or one of its components, with its parts of a reservation. */
export interface Reserved {
  readonly job: JobRecord;
  readonly parts: readonly ReservedPart[];
}

/** The reservation of each component, the hardest first. */
export function splitReservation(
  view: View,
  job: JobRecord,
  parts: readonly ReservedPart[],
): readonly Reserved[] {
  if (job.spec.sidecars === undefined) return [{ job, parts }];
  return sortHardestFirst(listPlanned(view, job)).map((one) => ({
    job: one,
    parts: listOwnParts(one, parts),
  }));
}

/** The opposite of `splitReservation`. */
export function joinReservations(all: readonly Reserved[]): readonly ReservedPart[] {
  return all.flatMap(({ job, parts }) =>
    isSidecar(job) ? parts.map((part) => ({ ...part, sidecar: job.id })) : parts,
  );
}

function listOwnParts(job: JobRecord, parts: readonly ReservedPart[]): readonly ReservedPart[] {
  return parts.filter(({ sidecar }) => sidecar === (isSidecar(job) ? job.id : undefined));
}

/** The components that fit on the fewest nodes come first. */
export function sortHardestFirst<One extends Pick<JobRecord, "spec">>(
  components: readonly One[],
): readonly One[] {
  const rank = ({ spec }: One): readonly number[] => [
    Number(spec.shape.kind === "wholeNode"),
    Number((spec.gpu ?? spec.nodeLabels ?? spec.nodeNames ?? spec.spot) !== undefined),
    gpusNeeded({ nodeCount: 1, shape: spec.shape }),
    spec.nodeCount,
    spec.shape.memoryMiB ?? 0,
  ];
  return components.toSorted((a, b) => {
    const other = rank(a);
    return (
      rank(b)
        .map((value, index) => value - (other[index] ?? 0))
        .find(Boolean) ?? 0
    );
  });
}

/** The GPUs of each component: those of the placement, or without one, those that it asks for. */
export function listTakings(
  view: View,
  job: JobRecord,
  placement?: Placed,
): readonly (Taking & Pick<Placed, "parts"> & { readonly job: JobRecord })[] {
  return listPlanned(view, job).map((one, nth) => {
    const { parts = [] } = (nth === 0 ? placement : placement?.sidecars?.[nth - 1]) ?? {};
    return {
      job: one,
      parts,
      gpus: placement ? parts.reduce((sum, part) => sum + part.gpus.length, 0) : gpusRequestedBy(one.spec),
    };
  });
}

/** The parts of all components. */
export function listAllParts({
  parts,
  sidecars,
}: Pick<Placed, "parts"> & { readonly sidecars?: readonly Pick<Placed, "parts">[] }): PlacedParts["parts"] {
  return sidecars === undefined ? parts : [...parts, ...sidecars.flatMap((one) => one.parts)];
}

/** As `findPlacement`, for a job with or without components. */
export function placeJob(
  view: View,
  draft: Draft,
  job: JobRecord,
  attempt: number,
  mayTake?: MayTake,
): Placement {
  return job.spec.sidecars === undefined
    ? findPlacement(draft, job, attempt, mayTake)
    : placeComponents(draft, listPlanned(view, job), attempt, mayTake);
}

/** As `placeInReservation`, for a job with or without components. */
export function placeJobInReservation(view: View, draft: Draft, job: JobRecord, attempt: number): Placement {
  return job.spec.sidecars === undefined
    ? placeInReservation(draft, job, attempt)
    : placeEach(draft, listPlanned(view, job), (one) => placeInReservation(draft, one, attempt));
}

/**
 * Places all components on the draft, or none. Each goes where the scores say, and as near to the hardest as it can. If that leaves
 * one without nodes, `packComponents` decides instead.
 *
 * @param components of `listPlanned`
 */
export function placeComponents(
  draft: Draft,
  components: readonly JobRecord[],
  attempt: number,
  mayTake?: MayTake,
): Placement {
  let hardest: Traits | undefined;
  const byScores = placeEach(draft, components, (one) => {
    for (const isNear of listSurroundings(hardest)) {
      const placement = findPlacement(draft, one, attempt, mayTake, isNear);
      if (placement.kind === "waits") continue;
      hardest ??= placement.parts.flatMap(({ node }) => draft.node(node) ?? [])[0]?.traits;
      return placement;
    }
    return WAITS;
  });
  return byScores.kind === "placed" || hardest === undefined
    ? byScores
    : placePacked(draft, components, attempt);
}

/** The domains of the node, from the nearest to all nodes. */
function listSurroundings(node: Traits | undefined): readonly ((other: Traits) => boolean)[] {
  const kind = node?.kind;
  if (!kind) return [() => true];
  const isAtSite = (other: Traits): boolean => other.kind?.site === kind.site;
  const domains = LEVELS.filter((level) => kind.domains.has(level)).map(
    (level) => (other: Traits) =>
      isAtSite(other) && other.kind?.domains.get(level) === kind.domains.get(level),
  );
  return [...domains, isAtSite, () => true];
}

/**
 * `packComponents` on what the draft has free. The result has the nodes of each component.
 *
 * @param more nodes that the draft lacks
 */
export function packOnDraft(
  draft: Draft,
  components: readonly JobRecord[],
  more: readonly FreeCapacity[] = [],
): ReadonlyMap<JobRecord, readonly FreeCapacity[]> | null {
  const sorted = sortHardestFirst(components);
  const takes = (node: Traits, one: JobRecord): boolean => firstObjection(node, one) === null;
  const partCount = components.reduce((sum, { spec }) => sum + spec.nodeCount, 0);
  const nodes = sorted.flatMap((one) =>
    [...draft.groups(one)]
      .filter(({ traits }) => takes(traits, one))
      .flatMap((group) => Iterator.from(group.nodes()).take(partCount).toArray()),
  );
  const packed = packComponents(sorted, [...new Set(nodes), ...more], takes);
  return packed && new Map(sorted.map((one, nth) => [one, packed[nth] ?? []]));
}

function placePacked(draft: Draft, components: readonly JobRecord[], attempt: number): Placement {
  const packed = packOnDraft(draft, components);
  if (packed === null) return WAITS;
  return placeEach(draft, components, (one) => {
    const names = (packed.get(one) ?? []).map(({ record }) => record.id).toSorted();
    return placeOn(
      draft,
      one,
      attempt,
      names.flatMap((name) => draft.node(name) ?? []),
    );
  });
}

/** Places the hardest first, and undoes all if one waits. */
function placeEach(
  draft: Draft,
  components: readonly JobRecord[],
  place: (one: JobRecord) => Placement,
): Placement {
  const checkpoint = draft.checkpoint();
  const placed = new Map<JobRecord, Placed>();
  for (const one of sortHardestFirst(components)) {
    const placement = place(one);
    if (placement.kind === "waits") {
      draft.rollback(checkpoint);
      return WAITS;
    }
    placed.set(one, placement);
  }
  const [main, ...sidecars] = components.flatMap((one) => placed.get(one) ?? []);
  return main === undefined ? WAITS : { ...main, sidecars };
}
