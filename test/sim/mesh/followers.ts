import { EventEmitter } from "node:events";
import type { ServerWritableStream } from "@grpc/grpc-js";
import { presentJob } from "../../../daemon/api/jobs/present-job.ts";
import { watchJob } from "../../../daemon/api/jobs/watch-job.ts";
import type { GetJobRequest__Output } from "../../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { JobId } from "../../../model/ids.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import { isTerminal } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { Random } from "../random.ts";
import type { Mesh } from "./simulation.ts";

const WAY_MS = 1;
const BACK_OFF_MS = 300;
/** How long followers stay with one daemon at most, so that they also ask replaced leaders. */
const STAY_MS_MAX = 2_000;
const READS_SLOWLY = 0.3;
const READ_MS_MAX = 3_000;

/** All committed versions of a job, oldest first, and how far its follower has seen them. */
interface Followed {
  readonly versions: string[];
  record: JobSummary | null;
  seen: number;
  hasSeenEnd: boolean;
}

/** Users who each follow a job to its end. When a stream breaks off, they continue with another daemon. */
export class Followers {
  readonly #world: Mesh;
  readonly #random: Random;
  readonly #jobs = new Map<JobId, Followed>();

  constructor(world: Mesh) {
    this.#world = world;
    this.#random = world.random.fork("followers");
  }

  /** Null if every follower has seen the end of its job. */
  get unfinished(): string | null {
    const [waits] = [...this.#jobs].find(([, { hasSeenEnd }]) => !hasSeenEnd) ?? [];
    return waits === undefined ? null : `the follower of job ${waits} has not seen its end`;
  }

  /** Call this after each command. */
  committed(view: StateView): void {
    for (const [id, record] of view.jobs) {
      const job = this.#jobs.get(id) ?? { versions: [], record: null, seen: 0, hasSeenEnd: false };
      // A summary is no new version.
      if (job.record === record || record.isShort) continue;
      if (job.record === null) {
        this.#jobs.set(id, job);
        this.#world.clock.after(WAY_MS, () => this.#follow(id, job));
      }
      job.record = record;
      const version = versionOf(presentJob(view, record, 0));
      if (job.versions.at(-1) !== version) job.versions.push(version);
    }
  }

  #follow(id: JobId, job: Followed): void {
    const { clock, nodes, verdict } = this.#world;
    const again = (): void =>
      void clock.after(BACK_OFF_MS * this.#random.next(), () => this.#follow(id, job));
    const leaders = nodes.filter(({ store }) => store?.leads === true);
    const { process = null, store = null } = leaders.length === 0 ? {} : this.#random.pick(leaders);
    if (process === null) return again();
    let isOver = false;
    const over = (): void => {
      if (isOver) return;
      isOver = true;
      if (!job.hasSeenEnd) again();
    };
    const call = new WatchCall(id, over, (message) => {
      if (call.cancelled) verdict.fail("a follower that has left gets no messages", `job ${id}`);
      if (isOver) return true;
      this.#take(id, job, message);
      if (!this.#random.chance(READS_SLOWLY)) return true;
      process.post("io", READ_MS_MAX * this.#random.next(), () => call.emit("drain"));
      return false;
    });
    clock.after(STAY_MS_MAX * this.#random.next(), () => {
      if (isOver) return;
      over();
      process.post("io", WAY_MS, () => call.cancel());
    });
    process.post("io", WAY_MS, () => {
      // A watch only uses the call's stream, its request and whether it was cancelled.
      const stream = call as unknown as ServerWritableStream<GetJobRequest__Output, Job>;
      watchJob(
        { store: () => store, now: () => Date.now(), activityOf: () => null, downloadOf: () => undefined },
        stream,
      ).catch(over);
    });
  }

  #take(id: JobId, job: Followed, message: Job): void {
    const { verdict } = this.#world;
    const version = versionOf(message);
    const at = job.versions.indexOf(version, job.seen);
    if (at === -1) {
      const seen = String(job.versions[job.seen]);
      return verdict.fail("J10 a watch never goes back", `job ${id}: ${version} came after ${seen}`);
    }
    if (at > job.seen + 1) verdict.mark("watch told of several changes at once");
    job.seen = at;
    job.hasSeenEnd = job.record !== null && isTerminal(job.record.state) && at === job.versions.length - 1;
  }
}

/** The daemon's end of a watch. Messages are read at once. */
class WatchCall extends EventEmitter {
  readonly request: { readonly jobId: number };
  readonly write: (job: Job) => boolean;
  readonly end: () => void;
  cancelled = false;

  constructor(jobId: number, over: () => void, read: (job: Job) => boolean) {
    super();
    this.request = { jobId };
    this.write = read;
    this.end = over;
    this.on("error", over);
  }

  cancel(): void {
    this.cancelled = true;
    this.emit("cancelled");
  }
}

/** The part of a job that distinguishes its states, without values that change only because time passes. */
function versionOf({ state, attempts }: Job): string {
  const past = attempts?.map(({ number, outcome, parts }) => [
    number,
    outcome,
    parts?.map(({ progress }) => progress),
  ]);
  return JSON.stringify([state, past]);
}
