import { status } from "@grpc/grpc-js";
import type { InheritedFiles } from "../../../model/data/inherited-files.ts";
import { findCheckpointFolder, isWithin } from "../../../model/data/job-source.ts";
import { isInProject, trimPath } from "../../../model/data/project-data.ts";
import { defined } from "../../../model/defined.ts";
import { mainId } from "../../../model/job/components.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import type { JobRecord, JobSpec } from "../../../model/job/job.ts";
import { findLastRun } from "../../../model/job/last-run.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { locateInputs } from "../../../state/files/inputs.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { loadMaskedValues } from "../jobs/job-reader.ts";
import { authorizeRequest } from "../middleware/workspace-scope.ts";
import { loadSourceJob } from "./locate-job-folder.ts";

export interface Inheritance {
  readonly files: InheritedFiles;
  /** Those of other users' jobs among the inputs. The job has got their files without them. */
  readonly values: readonly MaskedValues[];
  /** The job of a series at which the files that are still there end. */
  readonly cutAt?: number;
}

/** The inputs of an ended job, for a named folder of its results. Undefined if that folder gets none. Throws a CallError. */
export async function findInheritance(
  context: ApiContext,
  source: JobRecord,
  folder: string,
  user: Principal,
): Promise<Inheritance | undefined> {
  const store = storeOf(context);
  const job = mainId(source) === source.id ? source : await loadSourceJob(store, mainId(source));
  const directory = findSaveFolder(job.spec);
  if (!job.spec.mergesInputs || (directory && isWithin(folder, directory))) return undefined;
  const view = store.view();
  const { inputs: located, chainCut } = locateInputs(view, job, context.now());
  const cutAt = chainCut?.why === "limit" ? undefined : chainCut?.job;
  if (located === undefined && cutAt === undefined) return undefined;
  const run = findLastRun(job)?.number;
  const placedAt = job.history.findLast(({ number }) => number === run)?.placedAt ?? Infinity;
  const values: MaskedValues[] = [];
  const inputs: InheritedFiles["inputs"][number][] = [];
  for (const input of located ?? []) {
    const writers = input.parts.flatMap((part) => view.job(part.job) ?? []);
    // A job that has run again since has other files.
    const isSame = writers.every(({ state }) => "endedAt" in state && state.endedAt <= placedAt);
    const [first] = writers;
    const whole =
      first && isSame && (await mayRead(context, first.id, user)) && (await store.wholeJob(first));
    if (!whole) {
      inputs.push({ ...input, parts: [] });
      continue;
    }
    if (whole.submittedBy !== job.submittedBy) values.push(await loadMaskedValues(store, whole.id));
    inputs.push({
      ...withReadyHolders(input, (node) => view.nodes.get(node)?.state.kind === "ready"),
      ...defined({ directory: findSaveFolder(whole.spec) }),
      ...(writers.some(({ state }) => state.kind !== "succeeded") && { hasFailed: true }),
    });
  }
  const files = {
    inputs,
    ...defined({ directory }),
    sentApart: listSentApart(job.spec),
    mayHaveEdits: job.warnings?.some(({ kind }) => kind === "conflictingInputs") === true,
  };
  return { files, values, ...defined({ cutAt }) };
}

/** The folders of the working directory that the job's user has uploaded as data. */
export function listSentApart({ data = [] }: JobSpec): readonly string[] {
  return data.filter(isInProject).map(({ path }) => trimPath(path));
}

/** The checkpoint directory. If its path has a variable, the folder above that. */
function findSaveFolder({ checkpoint }: JobSpec): string | undefined {
  if (checkpoint === undefined || checkpoint.path.startsWith("$")) return undefined;
  const path = checkpoint.path.replace(/[^/]*\$.*/s, ".");
  return findCheckpointFolder({ checkpoint: { ...checkpoint, path } }) ?? undefined;
}

async function mayRead(context: ApiContext, jobId: number, user: Principal): Promise<boolean> {
  try {
    await authorizeRequest(context, user, "ListJobFiles", { jobId });
    return true;
  } catch (error) {
    if (callErrorOf(error).code === status.PERMISSION_DENIED) return false;
    throw error;
  }
}

function withReadyHolders(
  input: JobInput,
  isReady: (node: JobInput["parts"][number]["node"]) => boolean,
): JobInput {
  return { ...input, parts: input.parts.map((part) => ({ ...part, holders: part.holders.filter(isReady) })) };
}
