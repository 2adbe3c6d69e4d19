import type { PoolId } from "../../../model/ids.ts";
import { isTerminal } from "../../../model/job/job.ts";
import type { Resource } from "../../../model/resource.ts";
import { resultOf } from "../../api/api-context.ts";
import { authorizeChange } from "../../api/middleware/ownership.ts";
import { secretsOf } from "./cluster-setup.ts";
import { onceEnded } from "./operation-results.ts";
import type { ResourceId } from "./resource-id.ts";
import type { AuthorizedRequest, Reply } from "./route.ts";

const AT_ONCE_MAX = 100;

/** Deletes a resource with all that it holds. Its jobs end, and the machines of its clusters go. */
export async function endHeld(asked: AuthorizedRequest, { key }: Pick<ResourceId, "key">): Promise<Reply> {
  const { context, store, requestId } = asked;
  const { resources } = store.view();
  const own = resources.get(key);
  if (own === undefined) return { status: 204 };
  const held = [own, ...resources.below(`${key}/`)];
  authorizeChange(
    store.view(),
    asked.holder,
    held.flatMap(({ job }) => job ?? []),
  );
  for (let at = 0; at < held.length; at += AT_ONCE_MAX)
    await Promise.all(held.slice(at, at + AT_ONCE_MAX).map((resource) => end(asked, resource)));
  await resultOf(store.propose({ kind: "deleteResource", at: context.now(), requestId, key }));
  return onceEnded(
    asked,
    held.flatMap(({ job }) => job ?? []),
  );
}

async function end(asked: AuthorizedRequest, resource: Resource): Promise<void> {
  if (resource.job !== undefined) await endJob(asked, resource);
  if (resource.pool !== undefined && resource.ownsPool === true)
    await endPool(asked, resource.pool, secretsOf(resource));
}

/** The pool goes with its machines and the secrets whose names begin so. */
async function endPool(
  { context, store, holder, requestId }: AuthorizedRequest,
  pool: PoolId,
  names: string,
): Promise<void> {
  const { cloud, mesh } = store.view();
  const at = context.now();
  if (mesh?.pools?.[pool] !== undefined) {
    const nothing = { setupTask: null, healthChecks: [] };
    await store.propose({ kind: "setPool", at, requestId: `${requestId}-settings`, pool, ...nothing });
  }
  if (cloud.plans.get(pool)?.leaving === undefined)
    await store.propose({ kind: "deletePool", at, requestId: `${requestId}-${pool}`, pool, atOnce: true });
  for (const { name } of mesh?.secrets ?? []) {
    if (!name.startsWith(names)) continue;
    const removal = { at, requestId: `${requestId}-${name}`, name, sealed: null, by: holder.name };
    await store.propose({ kind: "setSecret", ...removal });
  }
}

/** Does nothing for a job that has ended, or is already being ended. */
export async function endJob(
  { context, store, holder }: AuthorizedRequest,
  { job, uid }: Resource,
): Promise<void> {
  const record = job === undefined ? undefined : store.view().job(job);
  if (record === undefined || isTerminal(record.state)) return;
  authorizeChange(store.view(), holder, [record.id]);
  const requestId = `${uid.slice(-32)}-cancel`;
  await store.propose({ kind: "cancelJob", at: context.now(), requestId, job: record.id, by: holder.name });
}
