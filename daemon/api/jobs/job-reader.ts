import { status } from "@grpc/grpc-js";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { GetMaskedValuesReply } from "../../../proto/gen/gpumesh/v1/GetMaskedValuesReply.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { jobId } from "../../../model/ids.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import { parseJobSpec } from "../../../model/schemas.ts";
import { LOG_NAME } from "../../../model/secrets/log-name.ts";
import { mayHaveMaskedValues, type MaskedValues } from "../../../model/secrets/masked-values.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { mayDo } from "../../../model/users/user.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { openMaskedValues } from "../../orders/open-masked-values.ts";
import { Mask } from "../../../runtime/mask.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import type { Neighbours } from "./locate-files.ts";
import { readMaskedFile, readUnlessSecret } from "./masked-output.ts";

const NONE: MaskedValues = { credentials: [], others: [] };

/** What a caller gets of a job's logs and files. Every call that serves them goes by it. */
export class JobReader {
  readonly job: Job;
  /** The caller gets no uploaded file that the job has not changed. */
  readonly writtenOnly: boolean;
  readonly #neighbours: Neighbours;
  readonly #isOwn: boolean;

  constructor(neighbours: Neighbours, job: Job, user: Principal) {
    this.job = job;
    this.writtenOnly = !mayGetUploads(user, job.submittedBy);
    this.#neighbours = neighbours;
    this.#isOwn = user.name === job.submittedBy;
  }

  /** The mask for logs. Throws a CallError if the values cannot be had. */
  async mask(): Promise<Mask> {
    const { credentials, others } = await this.#askValues();
    return new Mask([...credentials, ...others]);
  }

  /** Masks a log. Stars would corrupt any other file, so that is refused if it holds a credential. */
  async *readFile(
    { path, checkpoint, offset }: Pick<ReadJobFileRequest__Output, "path" | "checkpoint" | "offset">,
    read: (offset: number) => AsyncIterable<FilePiece, void>,
  ): AsyncGenerator<FilePiece, void> {
    if (LOG_NAME.test(path) || (checkpoint === "" && path.startsWith("logs/")))
      return yield* readMaskedFile(await this.mask(), offset, read);
    const { id, submittedBy } = this.job;
    const why = `${path} holds a secret of job ${Number(id)}, so only ${submittedBy} gets that file`;
    const mask = new Mask((await this.#askValues()).credentials);
    yield* readUnlessSecret(mask, offset, read, new CallError(status.FAILED_PRECONDITION, why));
  }

  async #askValues(): Promise<MaskedValues> {
    if (this.#isOwn) return NONE;
    const [neighbours, id] = [this.#neighbours, Number(this.job.id)];
    try {
      return await askLeader(neighbours, neighbours.leaderName(), "peer.getMaskedValues", { jobId: id });
    } catch (error) {
      if (callErrorOf(error).code !== status.UNIMPLEMENTED) throw error;
      const spec = parseJobSpec(this.job.specJson ?? "");
      if (spec.kind === "value" && !mayHaveMaskedValues(spec.value)) return NONE;
      throw cannotMask(id, this.job.submittedBy, "the leader is not upgraded yet");
    }
  }
}

/** An operator may run commands in any job. */
export function mayGetUploads(user: Principal, submitter: string | undefined): boolean {
  return user.name === submitter || mayDo(user.role, "operator");
}

export async function getMaskedValues(context: ApiContext, job: number): Promise<GetMaskedValuesReply> {
  const { credentials, others } = await loadMaskedValues(await freshStore(context), job);
  return { credentials: [...credentials], others: [...others] };
}

/** Includes the values of the jobs that it resumes, whose output may be in its checkpoint. Throws a CallError if one is lost. */
export async function loadMaskedValues(store: Store, id: number): Promise<MaskedValues> {
  const all: MaskedValues[] = [];
  for (let found = store.view().job(jobId(id)); found !== undefined && found.removed === undefined;) {
    const job: JobRecord | null = await store.wholeJob(found);
    if (job === null) throw cannotMask(id, found.submittedBy, `the details of job ${found.id} are lost`);
    const values = openMaskedValues(store.view(), job);
    if (values.lost !== undefined)
      throw cannotMask(id, job.submittedBy, `the mesh no longer has the value that ${values.lost} had`);
    all.push(values);
    found = job.spec.resumes && store.view().job(job.spec.resumes.job);
  }
  return { credentials: all.flatMap((one) => one.credentials), others: all.flatMap((one) => one.others) };
}

function cannotMask(id: number, submitter: string | undefined, why: string): CallError {
  return new CallError(
    status.FAILED_PRECONDITION,
    `the secrets in the output of job ${id} cannot be masked, because ${why}; ask ${submitter} for the output`,
  );
}
