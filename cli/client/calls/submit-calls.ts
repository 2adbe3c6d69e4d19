import { randomUUID } from "node:crypto";
import type { Items__Output as Items } from "../../../proto/gen/gpumesh/v1/Items.ts";
import type { Content__Output as StoredContent } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { SubmitJobReply__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import type { UploadedData__Output as UploadedData } from "../../../proto/gen/gpumesh/v1/UploadedData.ts";
import type { UploadedEnvironment__Output as UploadedEnvironment } from "../../../proto/gen/gpumesh/v1/UploadedEnvironment.ts";
import type { Fault } from "../../../model/fault.ts";
import { whySubmitIsTooLarge } from "../../../model/job/submit-size.ts";
import { ApiError } from "../api-error.ts";
import type { Connection } from "../connection.ts";
import { defined } from "../../../model/defined.ts";

export type Submitted =
  | { readonly kind: "submitted"; readonly jobId: number; readonly warning?: string }
  /** All faults of the job file. Nothing was queued. */
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/** One job of several that were submitted together. */
export type SubmittedTogether =
  | Submitted
  /** The job has no faults. It was not queued because another one has faults. */
  | { readonly kind: "heldBack" };

export interface SubmitOptions {
  readonly requestId?: string;
  /** One job for each of these indexes, e.g. `0-999%50`, instead of the job file's `array`. */
  readonly array?: string;
  /** Values, by name, for the secrets that have no value in the job file. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** A folder from `putTree`, or a tar file from `putContent`. Each node gets a copy, in which the job's commands start. */
  readonly code?: StoredContent;
  /** Without `code`: the real, absolute path of the submit's folder. A job that starts empty passes its files on as a copy of it does. */
  readonly submittedFrom?: string;
  /** The checkout from which the job is submitted; `dirty` if it has uncommitted changes. */
  readonly git?: { readonly commit: string; readonly dirty?: boolean };
  /** The environment on its nodes in which the job runs, unless it has a container or `setup`. */
  readonly pythonEnvironment?: { readonly kind: "conda" | "venv"; readonly prefix: string };
  /** A copy of that environment for nodes that lack it, as private trees from `putTree`. */
  readonly uploadedEnvironment?: UploadedEnvironment;
  /** Folders from `putTree`, for the job file's `data` with `upload`. */
  readonly uploadedData?: UploadedData;
  /** Makes the job a map over these items. `array` must then be `batches`. */
  readonly items?: Items;
}

export interface RerunOptions {
  /** Resumes from the checkpoint that was kept for this attempt, instead of the newest. */
  readonly attempt?: number;
  readonly requestId?: string;
  /** Start from the last checkpoint of the earlier job, which has ended, and with its paths. */
  readonly resume?: boolean;
  /** Shell words that replace the job's `resumeArgs`. Implies `resume`. */
  readonly resumeArgs?: string;
  /** You are about to cancel the earlier job, so the rerun is refused if another job waits to resume that. */
  readonly replaces?: boolean;
  /** Of an array: submit a new array with the indexes of its failed tasks. */
  readonly failed?: boolean;
  /** Properties of a job file, each as after `--set`: `time=2h`. */
  readonly set?: readonly string[];
  /**
   * Each replaces the job's variable or secret of its name. With `literal`, a `$` in the value names no variable.
   * It is a secret with `hidden`, in place of a secret, or with a credential's name.
   */
  readonly env?: readonly {
    readonly name: string;
    readonly value: string;
    readonly literal?: boolean;
    readonly hidden?: boolean;
  }[];
  /** A shell command line that replaces the job's command. */
  readonly command?: string;
  /** For a job with `hf://` data sets: the caller's `HF_TOKEN` and `HF_ENDPOINT`. */
  readonly hubToken?: string;
  readonly hubEndpoint?: string;
}

/** As `DryRunRequest` on the wire. */
type DryRunRequest =
  | { readonly submitJobs: { readonly jobs: (SubmitOptions & Record<"requestId" | "jobFile", string>)[] } }
  | {
      readonly mayBeRepeat?: boolean;
      readonly createSweep: Omit<SubmitOptions, "array" | "items"> &
        Record<"requestId" | "sweepFile", string>;
    }
  | {
      readonly setDataSet: Record<"requestId" | "name", string> & {
        readonly content: StoredContent;
        readonly workspace?: string;
      };
    };

export interface SubmitCalls {
  /** Queues a job. All tries carry the same request id (8 to 64 of `[A-Za-z0-9-]`), so the job is queued only once. */
  submit(jobFile: string, options?: SubmitOptions): Promise<Submitted>;
  /**
   * Queues 1 to 1000 jobs with one call, with at most 3 MiB of job files: all of them, or none if one has faults. The
   * answers are in the order of the jobs. A job without a request id gets one here. The jobs may name each other in
   * `after` and `inputsFrom`.
   */
  submitAll(
    jobs: readonly (Omit<SubmitOptions, "array"> & { readonly jobFile: string })[],
  ): Promise<readonly SubmittedTogether[]>;
  /** Checks a request before its files are uploaded. Rejects as the request would, or has the faults of each job. */
  dryRun(request: DryRunRequest): Promise<readonly (readonly Fault[])[]>;
  /** Queues a new job like an earlier one, with the same code, secrets and data. */
  rerun(id: number, options?: RerunOptions): Promise<Submitted>;
  /** The JSON Schema of the job files that this mesh accepts. */
  jobSchema(): Promise<Readonly<Record<string, unknown>>>;
}

export function submitCalls(connection: Connection): SubmitCalls {
  return {
    async submit(jobFile, { requestId = randomUUID(), ...options } = {}) {
      const reply = await connection.unary("submitJob", { requestId, jobFile, ...options });
      return submitted(reply);
    },
    async submitAll(jobs) {
      checkSize(jobs);
      const request = {
        jobs: jobs.map(({ requestId = randomUUID(), ...job }) => ({ requestId, ...job })),
      };
      const reply = await connection.unary("submitJobs", request);
      return reply.jobs.map((job) =>
        job.jobId === 0 && job.faults.length === 0 ? { kind: "heldBack" } : submitted(job),
      );
    },
    async dryRun(request) {
      if ("submitJobs" in request) checkSize(request.submitJobs.jobs);
      const { jobs } = await connection.unary("dryRun", request);
      return jobs.map(({ faults }) => faults);
    },
    async rerun(jobId, { set = [], env = [], command, hubToken, hubEndpoint, replaces, ...options } = {}) {
      const { requestId = randomUUID(), resume = false, resumeArgs = "", failed = false, attempt } = options;
      const change = {
        set: [...set],
        env: [...env],
        ...(command !== undefined && { command }),
        ...(attempt !== undefined && { attempt }),
        ...defined({ hubToken, hubEndpoint, replaces }),
      };
      if (
        set.length > 0 ||
        env.length > 0 ||
        (command ?? attempt ?? hubToken ?? hubEndpoint ?? replaces) !== undefined
      ) {
        const request = { requestId, jobId, failed, resume, resumeArgs, ...change };
        return submitted(await connection.unary("rerunJob", request));
      }
      const reply = await (resume || resumeArgs !== ""
        ? connection.unary("resumeJob", { requestId, jobId, resumeArgs })
        : connection.unary("resubmitJob", { requestId, jobId, failed }));
      return submitted(reply);
    },
    async jobSchema() {
      const reply = await connection.unary("getJobSchema", {});
      return JSON.parse(reply.schemaJson) as Record<string, unknown>;
    },
  };
}

function checkSize(jobs: readonly { readonly jobFile: string }[]): void {
  const why = whySubmitIsTooLarge(jobs);
  if (why !== null) throw new ApiError("INVALID_ARGUMENT", why);
}

function submitted({ jobId, faults, warning }: SubmitJobReply__Output): Submitted {
  return faults.length > 0
    ? { kind: "faults", faults }
    : { kind: "submitted", jobId, ...(warning && { warning }) };
}
