import type { Resource } from "../../../model/resource.ts";
import { resultOf } from "../../api/api-context.ts";
import { bodyOf, propertiesIn, withoutSecrets } from "./body.ts";
import { clusterBody, clusterChange, type ClusterProperties, type ScaleSettings } from "./cluster-body.ts";
import { jobsOn, poolFor, rangesOf } from "./cluster-pool.ts";
import { faultsOfSetup, setUp } from "./cluster-setup.ts";
import { endHeld } from "./end-held.ts";
import { RequestFault } from "./fault.ts";
import { freeSurplus } from "./free-surplus.ts";
import { listOf } from "./page.ts";
import { presentCluster } from "./present-cluster.ts";
import { listRemoteLoginInformation } from "./remote-login.ts";
import { idOf, IN_GROUP, mustHold, parentOf, resourceOf } from "./resource-id.ts";
import { found, type AuthorizedRequest, type Reply, type Route } from "./route.ts";
import { clusterCount, CLUSTERS_MAX } from "./usages.ts";
import { publicName } from "../../../model/job/default-name.ts";

const PATH = `${IN_GROUP}/workspaces/:workspace/clusters`;
const ACTION = "workspaces/clusters";
const JOBS_NAMED_MAX = 5;

export const clusterRoutes: readonly Route[] = [
  { method: "GET", path: PATH, action: `${ACTION}/read`, answer: list },
  { method: "PUT", path: `${PATH}/:cluster`, action: `${ACTION}/write`, answer: put },
  { method: "PATCH", path: `${PATH}/:cluster`, action: `${ACTION}/write`, answer: patch },
  {
    method: "GET",
    path: `${PATH}/:cluster`,
    action: `${ACTION}/read`,
    answer: (asked) => found(presentCluster(asked, resourceOf(asked))),
  },
  {
    method: "DELETE",
    path: `${PATH}/:cluster`,
    action: `${ACTION}/delete`,
    answer: remove,
  },
  {
    method: "POST",
    path: `${PATH}/:cluster/listRemoteLoginInformation`,
    action: `${ACTION}/remoteLoginInformation/action`,
    answer: listRemoteLoginInformation,
  },
];

/** Of a cluster that exists, only the scale settings can change. */
async function put(asked: AuthorizedRequest): Promise<Reply> {
  const { store, requestId } = asked;
  const { id, key, name } = idOf(asked);
  mustHold(store.view(), parentOf({ id }));
  const { properties } = bodyOf(clusterBody, asked.body, faultsOfSetup(asked));
  const known = store.view().resources.get(key);
  if (known === undefined) {
    if (clusterCount(asked) >= CLUSTERS_MAX)
      throw new RequestFault(
        409,
        "ClusterQuotaReached",
        `The limit of ${CLUSTERS_MAX} clusters is reached: delete a cluster first`,
      );
    const pool = poolFor(asked, { name, uid: requestId }, properties);
    if (pool.plan !== undefined) await setUp(asked, pool.plan.pool, properties);
    await keep(asked, properties, pool);
    return found(presentCluster(asked, resourceOf(asked)));
  }
  const before = clusterOf(known);
  const changed = (["vmSize", "vmPriority"] as const).find((one) => before[one] !== properties[one]);
  if (changed === undefined) return rescale(asked, known, properties.scaleSettings);
  const message = `The ${changed} of the cluster '${name}' is ${before[changed]} and cannot change: delete the cluster first`;
  throw new RequestFault(409, "PropertyChangeNotAllowed", message, { target: `properties.${changed}` });
}

function patch(asked: AuthorizedRequest): Promise<Reply> {
  const known = resourceOf(asked);
  const { properties } = bodyOf(clusterChange, asked.body);
  return rescale(asked, known, properties.scaleSettings ?? clusterOf(known).scaleSettings);
}

async function rescale(
  asked: AuthorizedRequest,
  known: Resource,
  scaleSettings: ScaleSettings,
): Promise<Reply> {
  const properties = { ...clusterOf(known), scaleSettings };
  const { pool, ownsPool } = known;
  const plan = pool === undefined ? undefined : asked.store.view().cloud.plans.get(pool);
  await keep(asked, properties, {
    ...(pool !== undefined && { pool }),
    ...(ownsPool && { ownsPool }),
    ...(plan && { plan: { ...plan, ...rangesOf(properties) } }),
  });
  await freeSurplus(asked, known, properties);
  return found(presentCluster(asked, resourceOf(asked)));
}

async function keep(
  asked: AuthorizedRequest,
  properties: ClusterProperties,
  { plan, ...pool }: ReturnType<typeof poolFor>,
): Promise<void> {
  const { context, store, requestId } = asked;
  const { id, key } = idOf(asked);
  const body = JSON.stringify({ properties: withoutSecrets(properties) });
  const resource = { id, key, uid: requestId, body, ...pool };
  const command = {
    kind: "putResource",
    at: context.now(),
    requestId,
    resource,
    ...(plan && { plan }),
  } as const;
  await resultOf(store.propose(command));
}

function clusterOf({ body }: Resource): ClusterProperties {
  return propertiesIn(body) as ClusterProperties;
}

function remove(asked: AuthorizedRequest): Promise<Reply> {
  const { key, name } = idOf(asked);
  const { pool } = asked.store.view().resources.get(key) ?? {};
  const jobs = pool === undefined ? [] : [...jobsOn(asked, pool)];
  if (jobs.length === 0) return endHeld(asked, { key });
  const named = jobs.slice(0, JOBS_NAMED_MAX).map(({ id, spec }) => `${publicName(spec)} (${id})`);
  const message = `The cluster '${name}' has running or queued jobs (${jobs.length} in all), such as ${named.join(", ")}: terminate them first`;
  throw new RequestFault(409, "ClusterInUse", message);
}

function list(asked: AuthorizedRequest): Promise<Reply> {
  const holder = idOf(asked);
  mustHold(asked.store.view(), holder);
  return listOf(asked, `${holder.key}/clusters/`, (resource) => presentCluster(asked, resource));
}
