import { defined, given } from "../defined.ts";
import type { JobId, PoolId } from "../ids.ts";
import { isConfinedName } from "../users/confinement-by-name.ts";
import type { KnownUsers } from "../users/principal.ts";
import type { Secret } from "../secrets/secret.ts";
import { listReplacedSecrets } from "./batch-variables.ts";
import { isForInputs } from "./job-array.ts";
import type { Dependency, JobRecord, JobSummary, JobSpec, NamedValue, Priority } from "./job.ts";
import { awaitsDownload } from "../data/hub.ts";

/** Keeps a job from being placed. The job keeps its position in the queue, and its dependants go on waiting. */
export interface JobHold {
  /** A user, or that of `RESTORE_HOLD` or `REPORT_HOLD`. */
  readonly by: string;
  /** An operator holds the job of another user, so only operators may release it. */
  readonly byOperator?: true;
}

/** No user has a name with a space. */
export const RESTORE_HOLD: JobHold = { by: "mesh restore" };
/** Follows the release of a job after a restore, and ends by itself. */
export const REPORT_HOLD: JobHold = { by: "the search for its checkpoints" };

/** Whether a hold, a begin time or a download keeps the job from being placed. */
export function isDeferred({ held, spec }: JobRecord): boolean {
  return held !== undefined || spec.begin !== undefined || awaitsDownload(spec);
}

/** New values for the fields of a spec. An absent field stays. */
export interface JobUpdate {
  readonly priority?: Priority;
  /** Null for no limit. */
  readonly maxRunSeconds?: number | null;
  readonly name?: string;
  /** For all alternatives and components. */
  readonly pool?: PoolId;
  readonly begin?: number;
  /** Each replaces the variable or secret of its name. */
  readonly env?: readonly NamedValue[];
  /** The same for hidden values. */
  readonly secrets?: readonly Secret[];
  /** The names of variables and secrets that go, before `env` is set. */
  readonly unset?: readonly string[];
  /** Replaces all dependencies, except those on the sources of inputs. */
  readonly after?: readonly Dependency[];
  readonly expose?: readonly number[];
}

/** The part of an update that also a job with nodes takes. */
export function forStarted(update: JobUpdate): JobUpdate {
  const { priority, maxRunSeconds, name, expose } = update;
  return defined({ priority, maxRunSeconds, name, expose });
}

export function updatedSpec(spec: JobSpec, update: JobUpdate = {}): JobSpec {
  const { env, secrets, unset, after, ...plain } = update;
  const { maxRunSeconds, ...updated } = {
    ...spec,
    ...plain,
    ...((env ?? secrets ?? unset) && changeVariables(spec, update)),
    ...(after && {
      after: [...after, ...(spec.after ?? []).filter((one) => isForInputs(spec, one))],
    }),
  };
  const alternatives = spec.alternatives?.map((one) => ({ ...one, pool: update.pool ?? one.pool }));
  const sidecars = spec.sidecars?.map((one) => ({ ...one, pool: update.pool ?? one.pool }));
  const fromPool = given(spec.fromPool, (taken) =>
    defined({
      ...taken,
      ...(update.maxRunSeconds !== undefined && { time: undefined }),
      ...(update.priority !== undefined && { priority: undefined }),
    }),
  );
  return {
    ...updated,
    ...defined({ maxRunSeconds: maxRunSeconds ?? undefined, alternatives, sidecars, fromPool }),
  };
}

function changeVariables(
  { environment, secrets }: JobSpec,
  { env = [], secrets: hidden = [], unset = [] }: JobUpdate,
): Pick<JobSpec, "environment" | "secrets"> {
  const gone = new Set([...unset, ...hidden.map(({ name }) => name)]);
  const kept = environment.filter(({ name }) => !gone.has(name));
  const byName = new Map([...kept, ...env].map((one) => [one.name, one]));
  const replaced = new Set([
    ...env.flatMap(({ name, value }) => listReplacedSecrets(name, value)),
    ...unset.flatMap((name) => listReplacedSecrets(name)),
    // The value is sealed. If it has references, it counts as an addition.
    ...hidden.flatMap(({ name, expand }) => (expand ? name : listReplacedSecrets(name))),
  ]);
  const others = secrets?.filter(({ name }) => !replaced.has(name));
  return {
    environment: [...byName.values()],
    ...defined({ secrets: hidden.length === 0 ? others : [...(others ?? []), ...hidden] }),
  };
}

/** The fields of an ended job that voters keep only on disk (see `inShort`), and the end at which they were read. */
export interface EndedDetails extends Pick<JobRecord, "spec" | "history" | "attempts"> {
  readonly endedAt: number;
}

export interface Requeue {
  readonly kind: "requeue";
  /** Holds the requeued jobs in the same step. */
  readonly hold?: true;
  readonly ended?: EndedDetails;
  /** The same for its sidecars, in their order. */
  readonly sidecars?: readonly EndedDetails[];
}

/** @param job with all details; undefined for an array or a sweep */
export function requeueOf(job: JobRecord | undefined, hold: boolean): Requeue {
  const requeue = { kind: "requeue", ...(hold && { hold }) } as const;
  const ended = job && endedDetails(job);
  return { ...requeue, ...(ended && { ended }) };
}

/** Undefined for a job that has not ended. */
export function endedDetails({ spec, history, attempts, state }: JobRecord): EndedDetails | undefined {
  return "endedAt" in state ? { spec, history, attempts, endedAt: state.endedAt } : undefined;
}

/** The whole of an ended job; null unless the details were read at this end. */
export function withDetails(summary: JobSummary, ended: EndedDetails | undefined): JobRecord | null {
  const { isShort: _, earlier: _earlier, ...job } = summary;
  const isSameEnd = "endedAt" in job.state && ended?.endedAt === job.state.endedAt;
  if (!isSameEnd || ended?.attempts !== job.attempts) return null;
  return { ...job, spec: ended.spec, history: ended.history };
}

export type JobChange =
  | { readonly kind: "hold" }
  | { readonly kind: "release" }
  /** `atOnce` is the new limit of an array or a sweep; null for none. */
  | { readonly kind: "update"; readonly update: JobUpdate; readonly atOnce?: number | null }
  | Requeue;

/** Changes a job, or everything of an array or a sweep that has not ended. */
export interface ChangeJob {
  readonly kind: "changeJob";
  readonly at: number;
  readonly requestId: string;
  readonly job: JobId;
  readonly change: JobChange;
  readonly by: string;
  /** Whether the caller has the role operator for the whole mesh. If it is absent, `by` decides. */
  readonly byOperator?: boolean;
}

export function isByOperator(mesh: KnownUsers | null, { by, byOperator }: ChangeJob): boolean {
  return byOperator ?? !isConfinedName(mesh, by);
}

/** Lets the jobs and arrays whose begin time has come be placed. */
export interface BeginDue {
  readonly kind: "beginDue";
  readonly at: number;
}
