import { z } from "zod";
import { isReady, type NodeRecord } from "../../../model/node/node.ts";
import type { Resource } from "../../../model/resource.ts";
import { parseAddress } from "../../../model/text/address.ts";
import { resultOf } from "../../api/api-context.ts";
import { bodyOf, propertiesIn, withoutSecrets } from "./body.ts";
import { resourceReference, text, userAccountSettings } from "./cluster-body.ts";
import { endHeld } from "./end-held.ts";
import { RequestFault } from "./fault.ts";
import type { MountVolumes } from "./mount-volumes.ts";
import { listOf } from "./page.ts";
import { idOf, IN_GROUP, instant, mustHold, parentOf, presentName, resourceOf } from "./resource-id.ts";
import { makeFolder } from "./server-folder.ts";
import { found, type AuthorizedRequest, type Reply, type Route } from "./route.ts";

const PATH = `${IN_GROUP}/workspaces/:workspace/fileServers`;
const ACTION = "workspaces/fileservers";

/** The rest of a folder's name tells it from those of servers with the same name. */
const MARK_LENGTH = 6;

export const fileServerRoutes: readonly Route[] = [
  { method: "GET", path: PATH, action: `${ACTION}/read`, answer: list },
  { method: "PUT", path: `${PATH}/:server`, action: `${ACTION}/write`, answer: put },
  {
    method: "GET",
    path: `${PATH}/:server`,
    action: `${ACTION}/read`,
    answer: (asked) => found(present(asked, resourceOf(asked))),
  },
  { method: "DELETE", path: `${PATH}/:server`, action: `${ACTION}/delete`, answer: remove },
];

const count = z.int("must be a whole number").min(1, "must be at least 1");
const fileServer = z.object({
  properties: z.object({
    vmSize: text,
    sshConfiguration: z.object({ publicIPsToAllow: z.array(text).max(400).optional(), userAccountSettings }),
    dataDisks: z.object({
      diskSizeInGB: count,
      cachingType: z
        .enum(["none", "readonly", "readwrite"], "must be none, readonly or readwrite")
        .default("none"),
      diskCount: count,
      storageAccountType: z.enum(["Standard_LRS", "Premium_LRS"], "must be Standard_LRS or Premium_LRS"),
    }),
    subnet: resourceReference.optional(),
  }),
});

/** A file server is a folder on a node that stays. The mesh makes no machine for it. */
async function put(asked: AuthorizedRequest): Promise<Reply> {
  const { context, store, requestId } = asked;
  const { id, key, name } = idOf(asked);
  const view = store.view();
  mustHold(view, parentOf({ id }));
  const body = JSON.stringify(withoutSecrets(bodyOf(fileServer, asked.body)));
  const known = view.resources.get(key);
  if (known !== undefined && known.body !== body) {
    const message = `The file server '${id}' already exists and cannot be changed: delete it first`;
    throw new RequestFault(409, "PropertyChangeNotAllowed", message);
  }
  const isMade = (node: NodeRecord): boolean => view.cloud.machines.has(node.id);
  const node =
    known?.node ??
    view.nodes.values().find((one) => isReady(one) && !isMade(one) && one.facts?.spot === false)?.id;
  if (node === undefined)
    throw new RequestFault(
      409,
      "AllocationFailed",
      "no node can host the file server: it needs a ready node that is neither spot nor autoscaled",
    );
  const path = known?.path ?? (await makeFolder(asked, node, `${name}-${requestId.slice(-MARK_LENGTH)}`));
  const resource = { id, key, uid: requestId, body, node, path };
  await resultOf(store.propose({ kind: "putResource", at: context.now(), requestId, resource }));
  return found(present(asked, resourceOf(asked)));
}

function remove(asked: AuthorizedRequest): Promise<Reply> {
  const { key, name } = idOf(asked);
  const user = asked.store
    .view()
    .resources.all()
    .find(({ pool, body }) => pool !== undefined && mountsServer(body, key));
  if (user === undefined) return endHeld(asked, { key });
  const message = `The cluster '${user.id}' mounts the file server '${name}': delete the cluster first`;
  throw new RequestFault(409, "FileServerInUse", message, { target: user.id });
}

/** Whether the cluster of this body mounts the file server. */
function mountsServer(body: string, key: string): boolean {
  const { nodeSetup } = propertiesIn(body) as {
    readonly nodeSetup?: { readonly mountVolumes?: MountVolumes };
  };
  return (
    nodeSetup?.mountVolumes?.fileServers?.some(({ fileServer: { id } }) => id.toLowerCase() === key) === true
  );
}

function list(asked: AuthorizedRequest): Promise<Reply> {
  const holder = idOf(asked);
  mustHold(asked.store.view(), holder);
  return listOf(asked, `${holder.key}/fileservers/`, (resource) => present(asked, resource));
}

function present(
  { store }: Pick<AuthorizedRequest, "store">,
  { id, body, madeAt, node, path: mountPoint }: Resource,
): object {
  const address = node === undefined ? undefined : store.view().nodes.get(node)?.facts?.address;
  const { host } = parseAddress(address ?? "") ?? {};
  const addresses = host === undefined ? {} : { fileServerPublicIP: host, fileServerInternalIP: host };
  return {
    ...presentName(id, "workspaces/fileServers"),
    properties: {
      ...propertiesIn(body),
      mountSettings: { mountPoint, ...addresses },
      creationTime: instant(madeAt),
      provisioningState: "succeeded",
      provisioningStateTransitionTime: instant(madeAt),
    },
    gpumesh: { node },
  };
}
