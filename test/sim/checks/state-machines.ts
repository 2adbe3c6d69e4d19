import { errorMessage } from "../../../runtime/errors.ts";
import type { JobId } from "../../../model/ids.ts";
import { isTerminal, type JobSummary } from "../../../model/job/job.ts";
import { inShort } from "../../../model/job/removal.ts";
import { canonicalState } from "../../../state/digest.ts";
import { checkInvariants } from "../../../state/testing/invariants.ts";
import { recordsOf, restoreState, type StateRecord } from "../../../state/records.ts";
import type { StateView } from "../../../state/state-view.ts";
import { hashText } from "../random.ts";
import type { Verdict } from "../verdict.ts";

/** Checks that the replicas' states are equal, and that they contain everything that was acknowledged to clients. */
export class StateMachines {
  readonly #verdict: Verdict;
  readonly #hashes = new Map<number, number>();
  readonly #sums = new Map<number, JobsSum>();
  /** The jobs of acknowledged submissions, by request id. */
  readonly #acknowledged = new Map<string, JobId>();
  #newestVersion = 0;

  constructor(verdict: Verdict) {
    this.#verdict = verdict;
  }

  /** The newest version that any replica has applied. It is committed. */
  get newestVersion(): number {
    return this.#newestVersion;
  }

  /** Checks a linearizable read that returned `version`. `floor` was the newest applied version when the read began. */
  checkRead(replica: number, version: number, floor: number): void {
    if (version >= floor) return;
    this.#verdict.fail(
      "a read sees everything that was applied anywhere before it began",
      `replica ${replica} served a read at version ${version}; version ${floor} was applied before`,
    );
  }

  started(replica: number): void {
    this.#sums.delete(replica);
  }

  /** Checks that replicas with equal versions have equal states. Call this after each event of a replica. */
  observe(replica: number, view: StateView): void {
    const { version } = view;
    let sum = this.#sums.get(replica);
    if (sum?.version === version) return;
    if (sum === undefined) this.#sums.set(replica, (sum = new JobsSum()));
    this.#newestVersion = Math.max(this.#newestVersion, version);
    const hash = sum.of(view);
    const known = this.#hashes.get(version) ?? hash;
    this.#hashes.set(version, known);
    if (known === hash) return;
    this.#verdict.fail("equal states at an equal index", `replica ${replica} differs at index ${version}`);
  }

  acknowledge(requestId: string, job: JobId): void {
    const known = this.#acknowledged.get(requestId) ?? job;
    this.#acknowledged.set(requestId, job);
    if (known === job) return;
    this.#verdict.fail(
      "a request creates one job",
      `${requestId} was answered with jobs ${known} and ${job}`,
    );
  }

  /** Call this for a replica that has applied everything committed before its term or its read. */
  checkComplete(replica: number, view: StateView): void {
    for (const [requestId, job] of this.#acknowledged) {
      if (view.madeByRequest(requestId) === job) continue;
      this.#verdict.fail(
        "an acknowledged request is durable",
        `replica ${replica} does not have ${requestId} as job ${job}`,
      );
      return;
    }
    try {
      checkInvariants(view);
    } catch (error) {
      this.#verdict.fail("the state keeps its invariants", `replica ${replica}: ${errorMessage(error)}`);
    }
  }

  /** Call this when all these replicas have applied the same index. */
  checkEqual(views: readonly StateView[]): void {
    // Canonical text is expensive and rarely needed: if the plain texts are equal, the states are too.
    const differ = (textOf: (view: StateView) => string): boolean => new Set(views.map(textOf)).size > 1;
    if (differ(plainState) && differ(sortedState)) {
      this.#verdict.fail("equal states at an equal index", "the replicas differ at the end");
    }
  }
}

function plainState(view: StateView): string {
  return JSON.stringify([view.version, ...alike(view)]);
}

function sortedState(view: StateView): string {
  return canonicalState(restoreState(alike(view), view.version));
}

/** The records, with ended jobs as a replica has them in memory once their details are on its disk. */
function* alike(view: StateView): Generator<StateRecord> {
  for (const record of recordsOf(view))
    yield record.kind === "job" ? { kind: "job", job: withoutDisk(record.job) } : record;
}

function withoutDisk(job: JobSummary): JobSummary {
  return isTerminal(job.state) && job.removed === undefined ? inShort(job) : job;
}

/** A hash of all jobs of one replica. It costs little when few of them have changed. */
class JobsSum {
  #version = -1;
  #sum = 0;
  /** The jobs by their position in the view, and the hash of each. */
  readonly #jobs: JobSummary[] = [];
  readonly #hashes: number[] = [];

  get version(): number {
    return this.#version;
  }

  of({ version, jobs }: StateView): number {
    this.#version = version;
    let at = 0;
    for (const job of jobs.values()) {
      // A record never changes; a new one replaces it.
      if (this.#jobs[at] !== job) this.#replace(at, job);
      at++;
    }
    while (this.#jobs.length > at) {
      this.#jobs.pop();
      this.#sum -= this.#hashes.pop() ?? 0;
    }
    return this.#sum;
  }

  #replace(at: number, job: JobSummary): void {
    const hash = hashText(JSON.stringify(withoutDisk(job)));
    this.#sum += hash - (this.#hashes[at] ?? 0);
    this.#jobs[at] = job;
    this.#hashes[at] = hash;
  }
}
