import { status } from "@grpc/grpc-js";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { GetMaskedValuesReply } from "../../../proto/gen/gpumesh/v1/GetMaskedValuesReply.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { jobId, type JobId } from "../../../model/ids.ts";
import { mainId } from "../../../model/job/components.ts";
import { memberId } from "../../../model/job/job-array.ts";
import type { JobRecord, JobSpec, JobSummary } from "../../../model/job/job.ts";
import { chooseFileRule, groupValues } from "../../../model/secrets/file-rule.ts";
import {
  listTypedAssignments,
  mayHaveMaskedValues,
  type MaskedValues,
} from "../../../model/secrets/masked-values.ts";
import { mayLookInto, type Principal } from "../../../model/users/principal.ts";
import { listSources } from "../../../state/files/chains.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import { openMaskedValues } from "../../orders/open-masked-values.ts";
import { Mask } from "../../../runtime/mask.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import type { Neighbours } from "./locate-files.ts";
import { readMaskedFile, readUnlessSecret } from "./masked-output.ts";

type ValuesOfJob = MaskedValues & Pick<JobRecord, "spec">;

const NONE: MaskedValues = { credentials: [], others: [] };
/** The call may wait behind other readers' files on its connection. The HTTPS port drops a reader after 30 s of silence. */
const ASK_MS_MAX = 25_000;

/** What a caller gets of a job's logs and files. Every call that serves them goes by it. */
export class JobReader {
  readonly job: Job;
  /** The caller gets no uploaded file that the job has not changed. */
  readonly writtenOnly: boolean;
  readonly #neighbours: Neighbours;
  readonly #isOwn: boolean;

  constructor(neighbours: Neighbours, job: Job, user: Principal) {
    this.job = job;
    this.writtenOnly = !mayLookInto(user, job.submittedBy);
    this.#neighbours = neighbours;
    this.#isOwn = user.name === job.submittedBy;
  }

  /** The mask for logs. Throws a CallError if the values cannot be had. */
  async mask(): Promise<Mask> {
    return new Mask(groupValues(await this.#askValues()).all);
  }

  async *readFile(
    { path, checkpoint, offset }: Pick<ReadJobFileRequest__Output, "path" | "checkpoint" | "offset">,
    read: (offset: number) => AsyncIterable<FilePiece, void>,
  ): AsyncGenerator<FilePiece, void> {
    const rule = chooseFileRule(path, checkpoint === "" && path.startsWith("logs/"));
    const mask = new Mask(groupValues(await this.#askValues())[rule.of]);
    if (rule.action === "mask") return yield* readMaskedFile(mask, offset, read);
    const { id, submittedBy } = this.job;
    const why = `${path} holds a secret of job ${Number(id)}, so only ${submittedBy} gets that file`;
    yield* readUnlessSecret(mask, offset, read, new CallError(status.FAILED_PRECONDITION, why));
  }

  /** An upload is one tar file, so a credential in it is masked, and keeps nobody from the other files. */
  async *readUpload(
    offset: number,
    read: (offset: number) => AsyncIterable<FilePiece, void>,
  ): AsyncGenerator<FilePiece, void> {
    yield* readMaskedFile(new Mask((await this.#askValues()).credentials), offset, read);
  }

  async #askValues(): Promise<MaskedValues> {
    if (this.#isOwn) return NONE;
    const [neighbours, id] = [this.#neighbours, Number(this.job.id)];
    return askLeader(neighbours, neighbours.leaderName(), "peer.getMaskedValues", { jobId: id }, ASK_MS_MAX);
  }
}

export async function getMaskedValues(context: ApiContext, job: number): Promise<GetMaskedValuesReply> {
  const { credentials, others } = await loadMaskedValues(await freshStore(context), job);
  return { credentials: [...credentials], others: [...others] };
}

/** Includes the values of the jobs whose files it has got. Throws a CallError if one is lost. */
export async function loadMaskedValues(store: Store, id: number): Promise<MaskedValues> {
  const all = await loadValuesByJob(store, id);
  return { credentials: all.flatMap((one) => one.credentials), others: all.flatMap((one) => one.others) };
}

async function loadValuesByJob(store: Store, id: number): Promise<readonly ValuesOfJob[]> {
  const all: ValuesOfJob[] = [];
  const asked = store.view().job(jobId(id));
  // The main component has the secrets of all.
  const whole = asked ? mainId(asked) : jobId(id);
  const ids = new Set([whole]);
  for (const next of ids) {
    const found = findJobOrTask(store.view(), next);
    if (found === undefined || found.removed !== undefined) continue;
    const job: JobRecord | null = await store.wholeJob(found);
    if (job === null) throw cannotMask(id, found.submittedBy, `the details of job ${found.id} are lost`);
    const values = openMaskedValues(store.view(), job);
    if (values.lost !== undefined)
      throw cannotMask(id, job.submittedBy, `the mesh no longer has the value that ${values.lost} had`);
    all.push({ ...values, spec: job.spec });
    const { resumes, inputsFrom = [] } = job.spec;
    if (resumes !== undefined) ids.add(resumes.job);
    // Another user's files have come without that user's secrets.
    for (const input of inputsFrom)
      if (findJobOrTask(store.view(), input)?.submittedBy === job.submittedBy) ids.add(input);
    for (const source of listSecretOrigins(job.spec)) ids.add(jobId(source));
    if (next !== whole) continue;
    // One task or trial stands for all, whose secrets it has.
    const sources = listSources(store.view(), job)
      .map((source) => source.job)
      .filter(({ submittedBy }) => submittedBy === job.submittedBy);
    const wholes = new Map(
      sources.map((one) => [one.spec.member?.array ?? one.spec.trial?.sweep ?? one.id, one.id]),
    );
    for (const source of wholes.values()) ids.add(source);
  }
  return all;
}

/** Whether the job's files may hold secrets: its own, or those of a job whose files it has got. An assignment is none. */
export async function mayHoldSecrets(store: Store, id: number, spec: JobSpec): Promise<boolean> {
  const hasSecrets = (one: ValuesOfJob): boolean =>
    groupValues(one).all.length > listTypedAssignments(one.spec).length;
  return mayHaveMaskedValues(spec) || (await loadValuesByJob(store, id)).some(hasSecrets);
}

/** The jobs of the same user whose folders this one reads, with any secrets in them. */
export function listSecretOrigins({ data = [] }: JobSpec): readonly number[] {
  return data.flatMap(({ origin }) => (origin?.hasSecrets ? origin.job : []));
}

/** The first task stands for its array, whose secrets it has. */
function findJobOrTask(view: StateView, id: JobId): JobSummary | undefined {
  const [run] = view.array(id)?.indexes ?? [];
  return view.job(run ? memberId(id, run.first) : id);
}

function cannotMask(id: number, submitter: string | undefined, why: string): CallError {
  return new CallError(
    status.FAILED_PRECONDITION,
    `the secrets in the output of job ${id} cannot be masked, because ${why}; ask ${submitter} for the output`,
  );
}
