import { z } from "zod";
import { parsePoolFile } from "../../../jobfile/pool-file.ts";
import type { PoolId } from "../../../model/ids.ts";
import type { Resource } from "../../../model/resource.ts";
import { setPool } from "../../api/pools/pool-file-calls.ts";
import { setSecret } from "../../api/secrets/secret-calls.ts";
import { nodeSetup, type ClusterProperties, type NodeSetup } from "./cluster-body.ts";
import { detailOf } from "./fault.ts";
import { onNodes, withoutKeys } from "./mount-volumes.ts";
import type { AuthorizedRequest } from "./route.ts";

/** What the set-up in this body asks for that no pool can do. */
export function faultsOfSetup({
  store,
  body,
}: Pick<AuthorizedRequest, "store" | "body">): ReturnType<typeof detailOf>[] {
  const given = z.object({ properties: z.object({ nodeSetup }) }).safeParse(body).data;
  if (given === undefined) return [];
  const file = poolFileOf(store, given.properties.nodeSetup, () => "a-secret");
  const parsed = parsePoolFile(file);
  return parsed.kind === "pool" ? [] : parsed.faults.map((fault) => detailOf(fault, "properties.nodeSetup."));
}

/** Has the new pool of a cluster run its set-up task and mount its volumes, for which the mesh keeps the secrets. */
export async function setUp(
  { context, store, requestId, holder, params }: AuthorizedRequest,
  pool: PoolId,
  { nodeSetup: given }: Pick<ClusterProperties, "nodeSetup">,
): Promise<void> {
  if (given === undefined) return;
  const secrets = new Map<string, string>();
  const poolFile = poolFileOf(store, given, (value) => {
    const name = `${secretsOf({ uid: requestId })}${secrets.size}`;
    secrets.set(name, value);
    return name;
  });
  const workspace = params["workspace"] ?? "";
  for (const [name, value] of secrets) {
    const request = { requestId: `${name}-${requestId.slice(-30)}`, name, value, workspace };
    await setSecret(context, request, holder);
  }
  await setPool(context, { requestId: `${requestId}-setup`, pool, poolFile }, holder);
}

/** @param keep takes the value of a secret, and returns the name under which the mesh has it */
function poolFileOf(
  store: AuthorizedRequest["store"],
  { setupTask, mountVolumes }: NodeSetup,
  keep: (value: string) => string,
): string {
  return JSON.stringify({
    ...(setupTask && { setupTask: taskOf(setupTask, keep) }),
    ...(mountVolumes && { mountVolumes: withoutKeys(onNodes(store.view(), mountVolumes), keep) }),
  });
}

/** The mesh itself knows where to keep its output. */
function taskOf(task: NonNullable<NodeSetup["setupTask"]>, keep: (value: string) => string): object {
  const { stdOutErrPathPrefix: _, stdOutErrPathSuffix: __, secrets = [], ...others } = task;
  const kept = secrets.map(({ value, ...one }) =>
    value === undefined ? one : { ...one, secret: keep(value) },
  );
  return { ...others, secrets: kept };
}

/** How the names of the secrets begin that a cluster keeps in the mesh. */
export function secretsOf({ uid }: Pick<Resource, "uid">): string {
  return `${uid.slice(0, 24)}-`;
}
