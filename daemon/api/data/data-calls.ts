import { status } from "@grpc/grpc-js";
import { readersOfData } from "../../../state/apply/data-set.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { jobSpec } from "../../../model/job/job-spec.ts";
import type { ListDataSetsReply } from "../../../proto/gen/gpumesh/v1/ListDataSetsReply.ts";
import type { ListDataSetsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListDataSetsRequest.ts";
import type { SetDataSetReply } from "../../../proto/gen/gpumesh/v1/SetDataSetReply.ts";
import type { SetDataSetRequest__Output } from "../../../proto/gen/gpumesh/v1/SetDataSetRequest.ts";
import { findDataSet, type SetDataSet } from "../../../model/data/data-set.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import type { StateView } from "../../../state/state-view.ts";
import { Visibility } from "../../../state/visibility.ts";
import { checkName, checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeOwned } from "../middleware/ownership.ts";
import { mustBeOwn } from "../middleware/workspace-scope.ts";
import { located } from "../../../state/artifacts/holders.ts";
import { authorizeUploads } from "./authorize-upload.ts";
import { defined } from "../../../model/defined.ts";
import { pinJobFolder } from "./pin-job-folder.ts";

export async function setDataSet(
  context: ApiContext,
  request: SetDataSetRequest__Output,
  by: Principal,
): Promise<SetDataSetReply> {
  const { requestId, name, content: asked, from, files, fileBytes, tree } = request;
  checkRequestId(requestId);
  checkName(name);
  if (request.workspace) checkName(request.workspace);
  const code = asked ? jobSpec.shape.code.safeParse(asked).data : undefined;
  if (asked && code === undefined)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "invalid content field: upload the files with PutContent, and pass its result unchanged",
    );
  if (asked && from !== undefined)
    throw new CallError(status.INVALID_ARGUMENT, "give one of content and from");
  const view = (await freshStore(context)).view();
  const workspace = chooseWorkspace(view, request, by);
  await authorizeUploads(context, by, [code]);
  const replaced = findDataSet(view.mesh, name, workspace ?? "");
  if (replaced?.workspace === workspace) authorizeOwned(view, by, `data set ${name}`, replaced?.putBy);
  const set = async (content: SetDataSet["content"]): Promise<void> => {
    if (context.isDryRun) return;
    const command = { kind: "setDataSet", at: context.now(), requestId, name, content, by: by.name } as const;
    await resultOf(storeOf(context).propose({ ...command, ...(workspace !== undefined && { workspace }) }));
  };
  if (from !== undefined) {
    const {
      content,
      files: count,
      origin,
      warning,
    } = await pinJobFolder(context, { from, requestId, isShared: true }, by);
    await set({ ...content, files: count });
    return {
      content: { ...content, nodes: [...content.nodes] },
      files: count,
      source: origin.source,
      ...defined({ warning }),
    };
  }
  if (code === undefined && view.answerTo(requestId) === null) checkRemoval(view, name, workspace, by);
  const size = fileBytes !== undefined && { fileBytes };
  await set(code === undefined ? null : { ...code, files, ...size, ...(tree && { tree }) });
  return {};
}

export async function listDataSets(
  context: ApiContext,
  _request: ListDataSetsRequest__Output,
  user: Principal,
): Promise<ListDataSetsReply> {
  const view = (await freshStore(context)).view();
  const isSeen = seenBy(user);
  const visibility = Visibility.forUser(view, user);
  return {
    takesTrees: true,
    takesCodeTrees: true,
    dataSets: [...readersOfData(view)]
      .filter(([{ workspace }]) => isSeen(workspace))
      .map(([set, jobs]) => [located(view, set), jobs] as const)
      .map(([{ id, name, workspace, files, bytes, fileBytes, putBy, putAt, nodes }, jobs]) => ({
        name,
        ...(workspace !== undefined && { workspace }),
        files,
        bytes: fileBytes ?? bytes,
        putBy: visibility.showsUser(putBy) ? putBy : "",
        putAtMs: putAt,
        version: id,
        nodes: nodes.map((node) => visibility.maskNode(node)),
        jobs: [...jobs],
      })),
  };
}

/** The workspace of the data set that the request means; undefined for a shared one. */
function chooseWorkspace(
  view: StateView,
  { name, content, from, workspace }: SetDataSetRequest__Output,
  user: Principal,
): string | undefined {
  if (workspace) {
    mustBeOwn(view, user, [[`data set ${name}`, workspace]]);
    return workspace;
  }
  const own = user.workspace;
  if (own === undefined) return undefined;
  return (content ?? from) && view.mesh?.userIsolation === true
    ? own
    : findDataSet(view.mesh, name, own)?.workspace;
}

/** Throws a CallError if there is no such data set, or if the user may not remove it. */
function checkRemoval(view: StateView, name: string, workspace: string | undefined, user: Principal): void {
  const isSeen = seenBy(user);
  const seen = view.mesh?.dataSets?.filter((one) => isSeen(one.workspace)) ?? [];
  const named = seen.filter((one) => one.name === name);
  const found = named.find((one) => one.workspace === workspace) ?? named[0];
  if (found === undefined)
    throw new CallError(
      status.NOT_FOUND,
      unknownName("data set", name, [...new Set(seen.map((one) => one.name))]),
    );
  if (found.workspace !== workspace)
    throw new CallError(
      status.NOT_FOUND,
      found.workspace === undefined
        ? `data set ${name} is shared by all workspaces: leave out --workspace`
        : `data set ${name} belongs to a workspace; to remove it: gpumesh data remove ${name} --workspace ${found.workspace}`,
    );
  if (workspace === undefined && found.putBy !== user.name && !Visibility.forUser(view, user).showsAll)
    throw new CallError(
      status.PERMISSION_DENIED,
      `data set ${name} is shared by all workspaces: ask a user with a role for the whole mesh to remove it`,
    );
}
