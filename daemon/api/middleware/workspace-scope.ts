import { status } from "@grpc/grpc-js";
import { declarationOf, type CallName, type ScopeFields } from "../../../proto/api-calls.ts";
import { workspaceInSweep } from "../../../scheduler/jobfile/sweep/sweep-file.ts";
import { workspaceOf } from "../../../scheduler/model/users/confinement.ts";
import { jobId, poolId, type JobId } from "../../../scheduler/model/ids.ts";
import type { JobSpec } from "../../../scheduler/model/job/job.ts";
import { secretsIn } from "../../../scheduler/model/secrets/secret.ts";
import { Visibility } from "../../../scheduler/state/visibility.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeChange } from "./ownership.ts";

type StateView = ReturnType<Store["view"]>;

/** A job, pool or secret with its workspace; undefined if all workspaces share it. */
type Thing = readonly [name: string, workspace: string | undefined];

/** Whether the user may see what belongs to this workspace. */
export function seenBy(
  { mesh }: Pick<StateView, "mesh">,
  user: string,
): (workspace: string | undefined) => boolean {
  const only = workspaceOf(mesh, user);
  return (workspace) => only === null || workspace === undefined || workspace === only;
}

/** Throws a CallError if the request names a thing of another workspace than the user's, or changes a job that it may not. */
export async function authorizeRequest(
  context: Pick<ApiContext, "store">,
  user: string,
  call: CallName,
  request: object,
): Promise<void> {
  const { scope, changesJobs } = declarationOf(call);
  const { mesh } = storeOf(context).view();
  const checksOwner = changesJobs === true && mesh?.ownJobsOnly === true;
  if (typeof scope !== "object" || (workspaceOf(mesh, user) === null && !checksOwner)) return;
  const view = (await freshStore(context)).view();
  const jobs = valuesIn(request, scope, "job").map(Number);
  mustBeOwn(view, user, [
    ...jobs.map((id): Thing => [`job ${id}`, workspaceOfJob(view, jobId(id))]),
    ...valuesIn(request, scope, "pool").map((name) => thingOfPool(view, String(name))),
  ]);
  if (checksOwner) authorizeChange(view, user, jobs);
}

/** The same for what the job needs. */
export function authorizeJobNeeds(view: StateView, user: string, spec: JobSpec): void {
  mustBeOwn(view, user, thingsOf(view, spec));
}

export function mustBeOwn(view: StateView, user: string, things: Iterable<Thing>): void {
  const isSeen = seenBy(view, user);
  for (const [name, workspace] of things) {
    if (isSeen(workspace)) continue;
    const only = workspaceOf(view.mesh, user);
    const other = Visibility.forUser(view, user).showsAll ? `workspace ${workspace}` : "another workspace";
    const why = `${user} has access only to workspace ${only}, but ${name} belongs to ${other}`;
    throw new CallError(status.PERMISSION_DENIED, why);
  }
}

/** An unset field is 0 or empty. */
function valuesIn(request: object, fields: ScopeFields, kind: "job" | "pool"): readonly unknown[] {
  const values = request as Readonly<Record<string, unknown>>;
  return Object.keys(fields)
    .flatMap((field) => (fields[field] === kind ? values[field] : []))
    .filter(Boolean);
}

function* thingsOf(view: StateView, spec: JobSpec): Iterable<Thing> {
  yield ["the job", spec.workspace];
  yield thingOfPool(view, spec.pool);
  for (const { pool } of spec.alternatives ?? []) if (pool !== undefined) yield thingOfPool(view, pool);
  for (const { job } of spec.after ?? []) yield [`job ${job}`, workspaceOfJob(view, job)];
  const kept = new Map(view.mesh?.secrets?.map(({ name, workspace }) => [name, workspace]));
  for (const secret of secretsIn(spec))
    if ("kept" in secret) yield [`secret ${secret.kept}`, kept.get(secret.kept)];
}

function thingOfPool({ cloud }: StateView, name: string): Thing {
  return [`pool ${name}`, cloud.plans.get(poolId(name))?.workspace];
}

/** The workspace of a job, an array or a sweep; undefined if there is none of this number. */
export function workspaceOfJob(view: StateView, id: JobId): string | undefined {
  const job = view.job(id) ?? view.array(id) ?? view.trialsOf(id).values().next().value;
  const sweep = view.sweeps.get(id);
  return job?.spec.workspace ?? (sweep && workspaceInSweep(sweep.file));
}
