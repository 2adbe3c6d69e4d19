import { posix } from "node:path";
import { status } from "@grpc/grpc-js";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { nodeId } from "../../../model/ids.ts";
import type { ListFileServersReply } from "../../../proto/gen/gpumesh/v1/ListFileServersReply.ts";
import type { ListFileServersRequest__Output } from "../../../proto/gen/gpumesh/v1/ListFileServersRequest.ts";
import type { SetFileServerReply } from "../../../proto/gen/gpumesh/v1/SetFileServerReply.ts";
import type { SetFileServerRequest__Output } from "../../../proto/gen/gpumesh/v1/SetFileServerRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import { checkName, checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

export async function setFileServer(
  context: ApiContext,
  { requestId, name, node, path }: SetFileServerRequest__Output,
  by: Principal,
): Promise<SetFileServerReply> {
  checkRequestId(requestId);
  checkName(name);
  const { nodes, mesh } = (await freshStore(context)).view();
  const known = mesh?.fileServers?.map((server) => server.name) ?? [];
  if (node === "" && !known.includes(name))
    throw new CallError(status.NOT_FOUND, unknownName("file server", name, known));
  if (node !== "" && !nodes.has(nodeId(node)))
    throw new CallError(status.NOT_FOUND, unknownName("node", node, [...nodes.keys()]));
  if (node !== "" && (!path.startsWith("/") || /[\0\n]/.test(path)))
    throw new CallError(
      status.INVALID_ARGUMENT,
      `${JSON.stringify(path)} is not a valid folder: give an absolute path, such as /srv/team`,
    );
  const place = node === "" ? null : { node, path: posix.join(path, ".").replace(/\/$/, "") };
  const command = { kind: "setFileServer", at: context.now(), requestId, name, place, by: by.name } as const;
  await resultOf(storeOf(context).propose(command));
  return {};
}

export async function listFileServers(
  context: ApiContext,
  _request: ListFileServersRequest__Output,
  user: Principal,
): Promise<ListFileServersReply> {
  const view = (await freshStore(context)).view();
  const visibility = Visibility.forUser(view, user);
  return {
    fileServers: (view.mesh?.fileServers ?? []).map(({ madeAt, ...server }) => ({
      ...server,
      node: visibility.maskNode(server.node),
      madeAtMs: madeAt,
    })),
  };
}
