import { workspaceInSweep } from "../../jobfile/sweep/sweep-file.ts";
import { poolId, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { secretsIn } from "../../model/secrets/secret.ts";
import { seenBy, type Principal } from "../../model/users/principal.ts";
import type { StateView } from "../../state/state-view.ts";
import { Visibility } from "../../state/visibility.ts";

/** A job, pool or secret with its workspace; undefined if all workspaces share it. */
export type Thing = readonly [name: string, workspace: string | undefined];

/** A refusal for each of these things that belongs to another workspace than the user's. */
export function listForeign(view: StateView, user: Principal, things: Iterable<Thing>): readonly string[] {
  const isSeen = seenBy(user);
  return [...things]
    .filter(([, workspace]) => !isSeen(workspace))
    .map(([name, workspace]) => {
      const other = Visibility.forUser(view, user).showsAll ? `workspace ${workspace}` : "another workspace";
      return `${user.name} has access only to workspace ${user.workspace}, but ${name} belongs to ${other}`;
    });
}

export function* thingsOf(view: StateView, spec: JobSpec): Iterable<Thing> {
  yield ["the job", spec.workspace];
  yield thingOfPool(view, spec.pool);
  for (const { pool } of spec.alternatives ?? []) if (pool !== undefined) yield thingOfPool(view, pool);
  const awaited = spec.after?.map(({ job }) => job) ?? [];
  const resumed = spec.resumes === undefined ? [] : [spec.resumes.job];
  for (const job of [...awaited, ...(spec.inputsFrom ?? []), ...resumed])
    yield [`job ${job}`, workspaceOfJob(view, job)];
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
