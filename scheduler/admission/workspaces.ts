import { workspaceInSweep } from "../jobfile/sweep/sweep-file.ts";
import { poolId, type JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { secretsIn } from "../model/secrets/secret.ts";
import { workspaceOf } from "../model/users/confinement.ts";
import type { StateView } from "../state/state-view.ts";
import { Visibility } from "../state/visibility.ts";

/** A job, pool or secret with its workspace; undefined if all workspaces share it. */
export type Thing = readonly [name: string, workspace: string | undefined];

/** Whether the user may see what belongs to this workspace. */
export function seenBy(
  { mesh }: Pick<StateView, "mesh">,
  user: string,
): (workspace: string | undefined) => boolean {
  const only = workspaceOf(mesh, user);
  return (workspace) => only === null || workspace === undefined || workspace === only;
}

/** A refusal for each of these things that belongs to another workspace than the user's. */
export function listForeign(view: StateView, user: string, things: Iterable<Thing>): readonly string[] {
  const isSeen = seenBy(view, user);
  const only = workspaceOf(view.mesh, user);
  return [...things]
    .filter(([, workspace]) => !isSeen(workspace))
    .map(([name, workspace]) => {
      const other = Visibility.forUser(view, user).showsAll ? `workspace ${workspace}` : "another workspace";
      return `${user} has access only to workspace ${only}, but ${name} belongs to ${other}`;
    });
}

export function* thingsOf(view: StateView, spec: JobSpec): Iterable<Thing> {
  yield ["the job", spec.workspace];
  yield thingOfPool(view, spec.pool);
  for (const { pool } of spec.alternatives ?? []) if (pool !== undefined) yield thingOfPool(view, pool);
  for (const { job } of spec.after ?? []) yield [`job ${job}`, workspaceOfJob(view, job)];
  const kept = new Map(view.mesh?.secrets?.map(({ name, workspace }) => [name, workspace]));
  for (const secret of secretsIn(spec))
    if ("kept" in secret) yield [`secret ${secret.kept}`, kept.get(secret.kept)];
}

export function thingOfPool({ cloud }: StateView, name: string): Thing {
  return [`pool ${name}`, cloud.plans.get(poolId(name))?.workspace];
}

/** The workspace of a job, an array or a sweep; undefined if there is none of this number. */
export function workspaceOfJob(view: StateView, id: JobId): string | undefined {
  const job = view.job(id) ?? view.array(id) ?? view.trialsOf(id).values().next().value;
  const sweep = view.sweeps.get(id);
  return job?.spec.workspace ?? (sweep && workspaceInSweep(sweep.file));
}
