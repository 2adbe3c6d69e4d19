import type { ApplyResult, Command } from "../../../model/command.ts";
import type { Fault } from "../../../model/fault.ts";
import { jobId, type JobId } from "../../../model/ids.ts";
import type { JobRecord, JobSummary } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { runToEnd } from "../../../state/testing/run-to-end.fixture.ts";
import { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf, jobRequest, uploadHolders } from "../api.fixture.ts";
import { rerunJob } from "./resubmit-job.ts";
import { submitJobs } from "./submit-calls.ts";

export const PROJECT = { id: "a".repeat(64), bytes: 1, nodes: ["n1"], folder: "/data/project" };

/** Alice's jobs on copies of one folder. They enter through the API, and run in a `TestCluster`. Refusals are thrown. */
export class ChainBench extends MemoryStore {
  readonly cluster = new TestCluster();
  readonly context = contextOf(this, { now: () => this.cluster.now, peers: uploadHolders });
  readonly user = caller("alice");
  #requests = 0;

  constructor() {
    super();
    for (const name of ["n1", "n2"]) this.cluster.register(name);
  }

  override propose(command: Command): Promise<ApplyResult> {
    return Promise.resolve(this.cluster.apply(command));
  }

  override view(): StateView {
    return this.cluster.state;
  }

  override wholeJob({ id }: JobSummary): Promise<JobRecord> {
    return Promise.resolve(this.cluster.job(id));
  }

  nextRequestId(): string {
    return `chain-request-${this.#requests++}`;
  }

  /** Submits these job files in one call, and returns the number of the last. A job with `workdir` runs in place. */
  async submit(...files: readonly object[]): Promise<JobId> {
    const jobs = (files.length > 0 ? files : [{}]).map((file) => ({
      ...jobRequest(this.nextRequestId(), JSON.stringify({ command: "train", gpus: 1, ...file })),
      code: "workingDirectory" in file ? null : PROJECT,
    }));
    const { jobs: replies = [] } = await submitJobs(this.context, { jobs }, this.user);
    return replies.map(toNumber).at(-1) ?? jobId(0);
  }

  async rerun(job: JobId, set: Record<string, unknown> = {}, flags: object = {}): Promise<JobId> {
    const request = {
      requestId: this.nextRequestId(),
      jobId: job,
      set: Object.entries(set).map(([name, value]) => `${name}=${JSON.stringify(value)}`),
      env: [],
      failed: false,
      resume: false,
      resumeArgs: "",
    };
    return toNumber(await rerunJob(this.context, { ...request, ...flags }, this.user));
  }

  /** Returns the jobs whose files it has got. */
  run(job: JobId, exitCode = 0): readonly JobId[] {
    return runToEnd(this.cluster, job, exitCode);
  }

  /** Runs the job, which leaves a checkpoint that is named after its number. Returns the name of the one that it started from. */
  train(job: JobId, exitCode = 0): string | undefined {
    const { cluster } = this;
    cluster.run(job, "n1");
    const { number, from } = cluster.attempt(job);
    const parts = [{ id: String(job).padStart(64, "c"), bytes: 1, nodes: ["n1", "n2"] }];
    const step = { name: String(job), at: cluster.now, attempt: number, parts };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
    cluster.exit(job, "n1", exitCode);
    cluster.stop(job, "n1");
    return from?.name;
  }

  async ended(file: object = {}, exitCode = 0): Promise<JobId> {
    const job = await this.submit(file);
    if ("checkpoint" in file) this.train(job, exitCode);
    else this.run(job, exitCode);
    return job;
  }
}

export function toNumber(reply: {
  readonly jobId?: unknown;
  readonly faults?: readonly Partial<Fault>[];
}): JobId {
  const [fault] = reply.faults ?? [];
  if (fault) throw new Error(`${fault.path}: ${fault.found}; ${fault.allowed}`);
  return jobId(Number(reply.jobId));
}
