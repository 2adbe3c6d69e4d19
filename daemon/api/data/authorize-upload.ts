import { status } from "@grpc/grpc-js";
import type { Code } from "../../../model/job/job.ts";
import { isConfined, seenBy, type Principal } from "../../../model/users/principal.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import { storeOf, type ApiContext } from "../api-context.ts";

const ASK_MS_MAX = 3_000;

/**
 * Throws a CallError unless the user may use these uploads. A digest is no secret. So under user isolation, only
 * operators may name what another user has uploaded.
 */
export async function authorizeUploads(
  context: ApiContext,
  user: Principal,
  uploads: readonly (Code | undefined)[],
): Promise<void> {
  if (context.isDryRun) return;
  const view = storeOf(context).view();
  if (!isConfined(user) || view.mesh?.userIsolation !== true) return;
  for (const {
    id,
    nodes: [node = ""],
  } of uploads.filter((upload) => upload !== undefined)) {
    const receipt = await callPeer(context.peers, node, AbortSignal.timeout(ASK_MS_MAX), "peer.hasContent", {
      id,
      workspace: user.workspace ?? "",
      user: user.name,
    }).catch(() => null);
    if (receipt?.found === true || isUsedBy(view, user, id)) continue;
    throw receipt === null
      ? new CallError(
          status.UNAVAILABLE,
          `node ${node} received the upload but no longer answers: upload the files again`,
        )
      : new CallError(
          status.PERMISSION_DENIED,
          `${user.name} has not uploaded ${id}: upload the files first`,
        );
  }
}

function isUsedBy({ jobs, mesh }: StateView, user: Principal, id: string): boolean {
  if (mesh?.dataSets?.some((set) => set.id === id && seenBy(user)(set.workspace))) return true;
  // An environment proves nothing: its nodes check its owner, and not this function.
  return jobs
    .values()
    .some(
      ({ spec, submittedBy }) =>
        submittedBy === user.name &&
        (spec.code?.id === id ||
          spec.items?.content.id === id ||
          spec.data?.some(({ upload, content }) => upload && content?.id === id)),
    );
}
