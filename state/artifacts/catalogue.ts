import { isDigest, logsKey } from "../../model/copies.ts";
import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import {
  activeAttempt,
  endedAttempts,
  isTerminal,
  type AttemptFiles,
  type Code,
  type JobSpec,
  type JobSummary,
} from "../../model/job/job.ts";
import { listStoredParts } from "../../model/job/checkpoint.ts";
import { resultsKey, type ResultPart } from "../../model/job/results.ts";
import { hasTrialsLeft, sweepUploads, type Sweep } from "../../model/job/sweep.ts";
import type { JobArray } from "../../model/job/job-array.ts";
import { neededInputs, resultParts } from "../files/results.ts";
import type { StateView } from "../state-view.ts";
import { namedNodes } from "./holders.ts";
import { canHold } from "./placement.ts";
import { allRetainedUntil, isFinished, keepsCode, lastCheckpoints, retainedUntil } from "./retention.ts";
import { withoutNamedData } from "../../model/data/project-data.ts";
import { nameComponent } from "../../model/job/components.ts";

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
  /** How many it should have. 0 for an older checkpoint, which stays where it is. */
  readonly copies: number;
  /** Only ended jobs need it. Once a permanent node has it, it is not copied to machines that come and go. */
  readonly isArchived: boolean;
}

export const COPIES = 2;

/**
 * All artifacts, by id. This reads every job. Results with one copy are listed only if they want or have had a second, or where a
 * leaving node or a pool's machine holds them.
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
      if (job.removed !== undefined) continue;
      yield* ofJob(view, job, now).filter(isRepaired);
      yield* resultsOf(view, job, leaving, now);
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
    for (const job of view.files.readers.values()) yield* ofJob(view, job, now).filter(isRepaired);
    yield* logsOnNodes(view, view.nodes.keys());
    for (const id of jobs) {
      const [job, array] = [view.jobs.get(id), view.array(id)];
      if (job !== undefined) yield* ofJob(view, job, now).filter(isRepaired);
      if (array !== undefined) yield* ofArray(array);
    }
  });
}

/** The nodes of all its attempts; none once it is removed. */
export function nodesWithLogs(job: JobSummary): readonly NodeId[] {
  if (job.removed !== undefined) return [];
  const past = endedAttempts(job).flatMap(({ nodes }) => nodes);
  return [...past, ...(activeAttempt(job)?.parts.map(({ node }) => node) ?? [])];
}

/** The logs of those of these nodes that have announced any. */
export function* logsOnNodes(
  view: Pick<StateView, "files" | "nodes" | "cloud">,
  origins: Iterable<NodeId>,
): Generator<Artifact> {
  for (const origin of origins) {
    const record = view.files.copies.get(logsKey(origin));
    if (record !== undefined && (record.added.length > 0 || view.nodes.has(origin)))
      yield {
        id: logsKey(origin),
        kind: "logs",
        title: `the logs of the jobs on ${origin}`,
        workspace: undefined,
        job: undefined,
        bytes: 0,
        encoding: { kind: "logs", origin },
        named: [],
        copies: record.isExpired ? 0 : COPIES,
        isArchived: !canHold(view, origin),
      };
  }
}

/** The members that have a copy, as far as the mesh knows. */
export function holdersOf(
  view: Pick<StateView, "files" | "nodes" | "mesh">,
  artifact: Artifact,
): readonly NodeId[] {
  const lacking = view.files.copies.get(artifact.id)?.lacking ?? [];
  return namedMembers(view, artifact).filter((name) => !lacking.includes(name));
}

/** The same with those that are said to lack it. The same files may have been uploaded to them again. */
export function namedMembers(
  view: Pick<StateView, "files" | "nodes" | "mesh">,
  { id, named, encoding }: Artifact,
): readonly NodeId[] {
  const { files, nodes } = view;
  const isMember = (name: NodeId): boolean => nodes.get(name)?.leftBehindAt === null;
  if (isDigest(id)) return namedNodes(view, { id, nodes: named }).filter(isMember);
  const parts = encoding.kind === "folders" ? files.copied.get(encoding.part.job)?.parts : undefined;
  const copied =
    parts?.find(({ job, attempt, node }) => resultsKey(job, attempt, node) === id)?.holders ?? [];
  const all = new Set([...named.map(nodeId), ...copied, ...(files.copies.get(id)?.added ?? [])]);
  return [...all].filter(isMember);
}

function isRepaired({ copies }: Artifact): boolean {
  return copies > 0;
}

/** Several owners may have stored the same bytes. The first one gives the title. */
export function merged(list: () => Iterable<Artifact>): ReadonlyMap<string, Artifact> {
  const all = new Map<string, Artifact>();
  for (const artifact of list()) {
    const known = all.get(artifact.id);
    all.set(
      artifact.id,
      known === undefined
        ? artifact
        : {
            ...known,
            named: [...new Set([...known.named, ...artifact.named])],
            copies: Math.max(known.copies, artifact.copies),
            isArchived: known.isArchived && artifact.isArchived,
          },
    );
  }
  return all;
}

function* ofMesh(view: StateView): Generator<Artifact> {
  yield* ofDataSets(view);
  yield* ofSweeps(view);
  yield* ofInputs(view);
  for (const [node, jobs] of view.files.atRisk)
    for (const job of jobs)
      for (const part of view.files.copied.get(job)?.parts ?? [])
        if (part.node === node && part.atRisk !== undefined) yield results(view, part, false);
}

export function* ofDataSets({ mesh }: StateView): Generator<Artifact> {
  for (const set of mesh?.dataSets ?? [])
    yield stored(set, "data set", `the data set ${set.name}`, { workspace: set.workspace, job: undefined });
}

export function* ofSweeps(view: StateView): Generator<Artifact> {
  for (const sweep of openSweeps(view)) {
    const [trial] = view.trialsOf(sweep.id).values();
    yield* ofSpec(sweep.id, { ...sweepUploads(sweep), workspace: trial?.spec.workspace ?? "" });
  }
}

export function* ofInputs(view: StateView): Generator<Artifact> {
  // A lost node would otherwise take away a sweep's result before anybody could use it.
  const winners = openSweeps(view).flatMap(({ id }) => view.bestTrialOf(id) ?? []);
  for (const id of new Set([...neededInputs(view).keys(), ...winners]))
    for (const part of resultParts(view, id)) yield results(view, part, true);
}

function openSweeps(view: StateView): readonly Sweep[] {
  return [...view.sweeps.values()].filter((sweep) => hasTrialsLeft(sweep) || view.openTrialsOf(sweep.id) > 0);
}

export function ofArray({ id, spec, cancelled, together }: JobArray): Iterable<Artifact> {
  return cancelled === null && together.length > 0 ? ofSpec(id, spec) : [];
}

/** The uploads and checkpoints that the mesh retains for the job. */
export function* ofJob(view: StateView, job: JobSummary, now: number): Generator<Artifact> {
  const { id, spec, steps = [] } = job;
  const hasAll = now < allRetainedUntil(view, job);
  const isResumable = hasAll || now < retainedUntil(view, job);
  if (!isResumable && !keepsCode(view, job, now)) return;
  const isArchived = isTerminal(job.state);
  // The hub has its files too, so after the job's end they are only a cache.
  const data = spec.data?.filter(({ hub }) => !(hub && isArchived)) ?? [];
  for (const upload of ofSpec(id, hasAll ? { ...spec, data } : withoutNamedData(spec)))
    if (isResumable || upload.kind === "code") yield { ...upload, isArchived };
  if (!isResumable) return;
  const last = lastCheckpoints(job);
  for (const step of steps.filter((one) => hasAll || last.has(one)).toReversed())
    for (const part of listStoredParts(step)) {
      const content = { ...part, ...(step.snapshot !== undefined && { tree: true as const }) };
      const artifact = stored(content, "checkpoint", `the checkpoint of job ${id}`, {
        workspace: spec.workspace,
        job: id,
      });
      yield { ...artifact, isArchived, copies: last.has(step) ? COPIES : 0 };
    }
}

/** The uploads that a job needs in order to start. */
export function* ofSpec(job: JobId, spec: Partial<JobSpec>): Generator<Artifact> {
  const { code, items, data = [], uploadedEnvironment, workspace } = spec;
  const owner = { workspace, job };
  const whole = spec.component?.main ?? job;
  if (code) yield stored(code, "code", `the code of job ${whole}`, owner);
  if (items?.content) yield stored(items.content, "items", `the items of job ${job}`, owner);
  for (const { name, content } of data)
    if (content) yield stored(content, "data set", `the data set ${name} of job ${whole}`, owner);
  for (const { content } of uploadedEnvironment?.folders ?? [])
    yield stored({ ...content, tree: true }, "environment", `the environment of job ${whole}`, owner);
}

function* resultsOf(
  view: StateView,
  job: JobSummary,
  leaving: ReadonlySet<string>,
  now: number,
): Generator<Artifact> {
  const isKept = (job.spec.outputs?.keep ?? 1) > 1;
  // The audit must find these, because the checkpoint expires in their favour.
  const replacesCheckpoint = isFinished(job) && now < allRetainedUntil(view, job);
  const hasRecord = view.files.copied.has(job.id);
  if (job.removed !== undefined || !(isKept || replacesCheckpoint || hasRecord || leaving.size > 0)) return;
  for (const attempt of endedAttempts(job))
    for (const node of attempt.nodes) {
      const artifact = ofAttempt(view, job, attempt, node);
      const { holders, notCopied, wantsCopy } = artifact.encoding.part;
      const isListed =
        artifact.copies > 1 ||
        holders.length > 1 ||
        wantsCopy === true ||
        notCopied !== undefined ||
        (replacesCheckpoint && attempt.number === job.attempts) ||
        holders.some((holder) => leaving.has(holder));
      const isDeleted =
        view.files.copies.get(artifact.id)?.isExpired && holdersOf(view, artifact).length === 0;
      if (isListed && !isDeleted) yield artifact;
    }
}

type Results = Artifact & { readonly encoding: { readonly kind: "folders" } };

/** The files that an ended attempt has written on one of its nodes. */
export function ofAttempt(
  view: StateView,
  job: JobSummary,
  { number: attempt, startedAt, onlyLogs }: AttemptFiles,
  node: NodeId,
): Results {
  const recorded = view.files.copied
    .get(job.id)
    ?.parts.find((part) => part.attempt === attempt && part.node === node);
  const isRepeated = attempt < job.attempts || !isTerminal(job.state);
  const isExpendable = onlyLogs ?? (isRepeated || startedAt === null);
  const part = recorded ?? {
    job: job.id,
    attempt,
    node,
    holders: [node],
    ...(isExpendable && { isExpendable }),
  };
  // An attempt that never started has only the log of its preparation, and copies none by itself.
  return { ...results(view, part, false), ...(startedAt === null && { copies: 1 }) };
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
    isArchived: false,
  };
}

function results({ jobs, files }: StateView, part: ResultPart, isInput: boolean): Results {
  const { job, attempt, node, holders } = part;
  const spec = jobs.get(job)?.spec;
  const id = resultsKey(job, attempt, node);
  const keep = files.copies.get(id)?.isExpired ? 1 : (spec?.outputs?.keep ?? 1);
  return {
    id,
    kind: "results",
    title: `the logs and results of job ${spec ? nameComponent({ id: job, spec }) : job} (attempt ${attempt} on ${node})`,
    workspace: spec?.workspace,
    job,
    bytes: part.bytes ?? 0,
    encoding: { kind: "folders", part, isInput },
    named: holders,
    copies: Math.max(keep, isInput ? COPIES : 1),
    isArchived: false,
  };
}
