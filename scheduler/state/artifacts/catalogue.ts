import { logsKey } from "../../model/copies.ts";
import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import { activeAttempt, type Code, type JobRecord, type JobSpec } from "../../model/job/job.ts";
import { resultsKey, type ResultPart } from "../../model/job/results.ts";
import { retainedUntil } from "../../model/job/retention.ts";
import { hasTrialsLeft, sweepUploads } from "../../model/job/sweep.ts";
import type { JobArray } from "../../model/job/job-array.ts";
import { isWhole } from "../checkpoints.ts";
import { neededInputs, resultParts } from "../files/results.ts";
import type { StateView } from "../state-view.ts";

export type ArtifactKind = "code" | "environment" | "data set" | "items" | "checkpoint" | "results" | "logs";

/** Something that the nodes store, and that the mesh still needs. */
export interface Artifact {
  /** As in `Copies`. */
  readonly id: string;
  readonly kind: ArtifactKind;
  /** For messages, such as `the code of job 12`. */
  readonly title: string;
  /** Undefined if all share it. */
  readonly workspace: string | undefined;
  /** A job that needs it; undefined for logs, and for the present version of a data set. */
  readonly job: JobId | undefined;
  /** 0 if the mesh does not know it. */
  readonly bytes: number;
  readonly encoding:
    | { readonly kind: "chunks" | "tree" }
    | { readonly kind: "logs"; readonly origin: NodeId }
    | { readonly kind: "folders"; readonly part: ResultPart; readonly isInput: boolean };
  /** The holders that its owners name; see `holdersOf` for the present ones. */
  readonly named: readonly string[];
  /** How many it should have. Results with 1 are only moved when their node leaves. */
  readonly copies: number;
}

const COPIES = 2;

/**
 * All artifacts, by id. This reads every job. Results with one copy are listed only if they were copied, or where a leaving
 * node or a pool's machine holds them.
 *
 * @param mayLeave these count as leaving too
 */
export function catalogue(
  view: StateView,
  now: number,
  mayLeave: readonly NodeId[] = [],
): ReadonlyMap<string, Artifact> {
  return merged(function* () {
    yield* ofMesh(view);
    for (const array of view.arrays()) yield* ofArray(array);
    const leaving = new Set<string>(
      view.nodes
        .values()
        .flatMap(({ id, leaving: is }) => (is?.holdsArtifacts === true || mayLeave.includes(id) ? [id] : [])),
    );
    const origins = new Set<NodeId>();
    for (const job of view.jobs.values()) {
      yield* ofJob(job, now);
      yield* resultsOf(view, job, leaving);
      for (const node of nodesWithLogs(job)) origins.add(node);
    }
    yield* logsOnNodes(view, origins);
  });
}

/** The artifacts that can have appeared or changed while the nodes stayed the same, and those of these jobs and arrays. */
export function recentArtifacts(
  view: StateView,
  jobs: Iterable<JobId>,
  now: number,
): ReadonlyMap<string, Artifact> {
  return merged(function* () {
    yield* ofMesh(view);
    for (const job of view.files.readers.values()) yield* ofJob(job, now);
    yield* logsOnNodes(view, view.nodes.keys());
    for (const id of jobs) {
      const [job, array] = [view.jobs.get(id), view.array(id)];
      if (job !== undefined) yield* ofJob(job, now);
      if (array !== undefined) yield* ofArray(array);
    }
  });
}

/** The nodes of all its attempts; none once it is removed. */
export function nodesWithLogs(job: JobRecord): readonly NodeId[] {
  if (job.removed !== undefined) return [];
  const past = [...(job.earlier ?? []), ...job.history].flatMap(({ nodes }) => nodes);
  return [...past, ...(activeAttempt(job)?.parts.map(({ node }) => node) ?? [])];
}

/** The logs of those of these nodes that have announced any. */
export function* logsOnNodes(
  { files }: Pick<StateView, "files">,
  origins: Iterable<NodeId>,
): Generator<Artifact> {
  for (const origin of origins)
    if (files.copies.has(logsKey(origin)))
      yield {
        id: logsKey(origin),
        kind: "logs",
        title: `the logs of the jobs on ${origin}`,
        workspace: undefined,
        job: undefined,
        bytes: 0,
        encoding: { kind: "logs", origin },
        named: [],
        copies: COPIES,
      };
}

/** The members that have a copy, as far as the mesh knows. */
export function holdersOf(view: Pick<StateView, "files" | "nodes">, artifact: Artifact): readonly NodeId[] {
  const lacking = view.files.copies.get(artifact.id)?.lacking ?? [];
  return namedMembers(view, artifact).filter((name) => !lacking.includes(name));
}

/** The same with those that are said to lack it. The same files may have been uploaded to them again. */
export function namedMembers(
  { files, nodes }: Pick<StateView, "files" | "nodes">,
  { id, named, encoding }: Artifact,
): readonly NodeId[] {
  const parts = encoding.kind === "folders" ? files.copied.get(encoding.part.job)?.parts : undefined;
  const copied =
    parts?.find(({ job, attempt, node }) => resultsKey(job, attempt, node) === id)?.holders ?? [];
  const all = new Set([...named.map(nodeId), ...copied, ...(files.copies.get(id)?.added ?? [])]);
  return [...all].filter((name) => nodes.get(name)?.leftBehindAt === null);
}

/** Several owners may have stored the same bytes on different nodes. The first one gives the title. */
function merged(list: () => Iterable<Artifact>): ReadonlyMap<string, Artifact> {
  const all = new Map<string, Artifact>();
  for (const artifact of list()) {
    const known = all.get(artifact.id);
    if (known === undefined) all.set(artifact.id, artifact);
    else if (artifact.named.some((name) => !known.named.includes(name)))
      all.set(artifact.id, { ...known, named: [...new Set([...known.named, ...artifact.named])] });
  }
  return all;
}

function* ofMesh(view: StateView): Generator<Artifact> {
  for (const set of view.mesh?.dataSets ?? [])
    yield stored(set, "data set", `the data set ${set.name}`, { workspace: set.workspace, job: undefined });
  const sweeps = [...view.sweeps.values()].filter(
    (sweep) => hasTrialsLeft(sweep) || view.openTrialsOf(sweep.id) > 0,
  );
  for (const sweep of sweeps) {
    const [trial] = view.trialsOf(sweep.id).values();
    yield* ofSpec(sweep.id, { ...sweepUploads(sweep), workspace: trial?.spec.workspace ?? "" });
  }
  // A lost node would otherwise take away a sweep's result before anybody could use it.
  const winners = sweeps.flatMap(({ id }) => view.bestTrialOf(id) ?? []);
  for (const id of new Set([...neededInputs(view).keys(), ...winners]))
    for (const part of resultParts(view, id)) yield results(view, part, true);
  for (const [node, jobs] of view.files.atRisk)
    for (const job of jobs)
      for (const part of view.files.copied.get(job)?.parts ?? [])
        if (part.node === node && part.atRisk !== undefined) yield results(view, part, false);
}

function ofArray({ id, spec, cancelled, together }: JobArray): Iterable<Artifact> {
  return cancelled === null && together.length > 0 ? ofSpec(id, spec) : [];
}

function* ofJob(job: JobRecord, now: number): Generator<Artifact> {
  const { id, spec, steps = [] } = job;
  if (retainedUntil(job) <= now) return;
  yield* ofSpec(id, spec);
  // The newest, the one with which the job would go on, the last whole save, and those that are kept for the user.
  const usable = steps.filter(({ verdict }) => verdict !== "skipped");
  const unused = steps.filter(({ unusedBy }) => unusedBy !== undefined);
  for (const step of new Set([steps.at(-1), usable.at(-1), usable.findLast(isWhole), ...unused]))
    for (const part of step?.parts ?? []) {
      const content = { ...part, ...(step?.snapshot !== undefined && { tree: true as const }) };
      yield stored(content, "checkpoint", `the checkpoint of job ${id}`, {
        workspace: spec.workspace,
        job: id,
      });
    }
}

/** The uploads that a job needs in order to start. */
export function* ofSpec(job: JobId, spec: Partial<JobSpec>): Generator<Artifact> {
  const { code, items, data = [], uploadedEnvironment, workspace } = spec;
  const owner = { workspace, job };
  if (code) yield stored(code, "code", `the code of job ${job}`, owner);
  if (items?.content) yield stored(items.content, "items", `the items of job ${job}`, owner);
  for (const { name, content } of data)
    if (content) yield stored(content, "data set", `the data set ${name} of job ${job}`, owner);
  for (const { content } of uploadedEnvironment?.folders ?? [])
    yield stored({ ...content, tree: true }, "environment", `the environment of job ${job}`, owner);
}

function* resultsOf(view: StateView, job: JobRecord, leaving: ReadonlySet<string>): Generator<Artifact> {
  const isKept = (job.spec.outputs?.keep ?? 1) > 1;
  const recorded = view.files.copied.get(job.id)?.parts ?? [];
  if (job.removed !== undefined || (!isKept && leaving.size === 0 && recorded.length === 0)) return;
  for (const { number: attempt, nodes, startedAt } of [...(job.earlier ?? []), ...job.history])
    for (const node of nodes) {
      const known = recorded.find((part) => part.attempt === attempt && part.node === node);
      const part = known ?? { job: job.id, attempt, node, holders: [node] };
      // An attempt that never started has only the log of its preparation, and copies none by itself.
      if (
        (isKept && startedAt !== null) ||
        part.holders.length > 1 ||
        part.notCopied !== undefined ||
        part.holders.some((holder) => leaving.has(holder))
      )
        yield { ...results(view, part, false), ...(startedAt === null && { copies: 1 }) };
    }
}

function stored(
  { id, bytes, nodes, tree }: Code,
  kind: ArtifactKind,
  title: string,
  owner: Pick<Artifact, "workspace" | "job">,
): Artifact {
  return {
    id,
    kind,
    title,
    ...owner,
    bytes,
    encoding: { kind: tree ? "tree" : "chunks" },
    named: nodes,
    copies: COPIES,
  };
}

function results({ jobs }: StateView, part: ResultPart, isInput: boolean): Artifact {
  const { job, attempt, node, holders } = part;
  const spec = jobs.get(job)?.spec;
  return {
    id: resultsKey(job, attempt, node),
    kind: "results",
    title: `the logs and results of job ${job} (attempt ${attempt} on ${node})`,
    workspace: spec?.workspace,
    job,
    bytes: part.bytes ?? 0,
    encoding: { kind: "folders", part, isInput },
    named: holders,
    copies: Math.max(spec?.outputs?.keep ?? 1, isInput ? COPIES : 1),
  };
}
