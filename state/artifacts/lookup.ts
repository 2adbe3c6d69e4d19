import { isDigest, parseLogsKey } from "../../model/copies.ts";
import { jobId, nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import { endedAttempts } from "../../model/job/job.ts";
import { parseResultsKey } from "../../model/job/results.ts";
import { neededInputs } from "../files/results.ts";
import type { StateView } from "../state-view.ts";
import {
  catalogue,
  holdersOf,
  logsOnNodes,
  merged,
  ofArray,
  ofAttempt,
  ofDataSets,
  ofInputs,
  ofJob,
  ofSweeps,
  type Artifact,
} from "./catalogue.ts";

type ById = ReadonlyMap<string, Artifact>;

/** Reads parts of the catalogue through the indexes, so that old jobs cost nothing. Valid until the state changes. */
export class CatalogueLookup {
  readonly view: StateView;
  /** Unix ms. */
  readonly now: number;
  #dataSets: ById | undefined;
  #forLaterJobs: ById | undefined;
  #inputs: ById | undefined;
  #inputJobs: ReadonlyMap<JobId, JobId> | undefined;

  constructor(view: StateView, now: number) {
    this.view = view;
    this.now = now;
  }

  /** Undefined if nothing needs it. */
  find(id: string): Artifact | undefined {
    const origin = parseLogsKey(id);
    if (origin !== null) return [...logsOnNodes(this.view, [origin])][0];
    if (!isDigest(id)) return this.#findResults(id);
    const hasAllHolders = this.view.files.copies.has(id);
    const uses: Artifact[] = [];
    for (const use of this.#uses(id)) {
      uses.push(use);
      if (hasAllHolders && use.copies > 0 && !use.isArchived) break;
    }
    return merged(() => uses).get(id);
  }

  needs(digest: string): boolean {
    return this.#uses(digest).some(() => true);
  }

  /** Whether it is an upload for a job that has not ended. */
  isAwaited(digest: string): boolean {
    return this.#uses(digest).some(
      ({ kind, job, isArchived }) => job !== undefined && kind !== "checkpoint" && !isArchived,
    );
  }

  /** Whether a job that has not ended takes this one's results. */
  isInput(job: JobId): boolean {
    return (this.#inputJobs ??= neededInputs(this.view)).has(job);
  }

  /** @param withUnrecorded also the results that only the jobs themselves name; a pool's machine has none */
  heldBy(node: NodeId, withUnrecorded = false): readonly Artifact[] {
    const { view, now } = this;
    const named = withUnrecorded
      ? [...catalogue(view, now, [node]).values()]
      : [...view.files.recordedOn(node)].flatMap((id) => this.find(id) ?? []);
    return named.filter((artifact) => holdersOf(view, artifact).includes(node));
  }

  /** The digest as each of its owners needs it. New jobs mostly come first. */
  *#uses(id: string): Generator<Artifact> {
    const { view, now } = this;
    const dataSet = (this.#dataSets ??= merged(() => ofDataSets(view))).get(id);
    if (dataSet !== undefined) yield dataSet;
    const owners = view.files.owners.get(id) ?? [];
    for (let at = owners.length - 1; at >= 0; at--) {
      const job = view.jobs.get(owners[at] as JobId);
      if (job !== undefined) yield* ofJob(view, job, now).filter((artifact) => artifact.id === id);
    }
    this.#forLaterJobs ??= merged(() => [
      ...ofSweeps(view),
      ...Iterator.from(view.arrays()).flatMap(ofArray),
    ]);
    const upload = this.#forLaterJobs.get(id);
    if (upload !== undefined) yield upload;
  }

  #findResults(id: string): Artifact | undefined {
    const key = parseResultsKey(id);
    const job = this.view.jobs.get(jobId(key.jobId));
    const attempt = job && endedAttempts(job).find(({ number }) => number === key.attempt);
    if (job === undefined || job.removed !== undefined) return undefined;
    const input = (this.#inputs ??= merged(() => ofInputs(this.view))).get(id);
    return (
      input ??
      ofAttempt(
        this.view,
        job,
        attempt ?? { number: key.attempt, nodes: [], startedAt: null },
        nodeId(key.node),
      )
    );
  }
}
