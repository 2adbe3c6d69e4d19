import { status } from "@grpc/grpc-js";
import type { UsedContentsReply } from "../../../proto/gen/gpumesh/v1/UsedContentsReply.ts";
import type { UsedContentsRequest__Output } from "../../../proto/gen/gpumesh/v1/UsedContentsRequest.ts";
import { defined } from "../../../model/defined.ts";
import type { NodeId } from "../../../model/ids.ts";
import { collectionHold, decideDeletion } from "../../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import type { GetStorageRequest__Output } from "../../../proto/gen/gpumesh/v1/GetStorageRequest.ts";
import type { Storage } from "../../../proto/gen/gpumesh/v1/Storage.ts";
import { reportStorage } from "../../../scheduler/explain/storage.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import { catalogue } from "../../../state/artifacts/catalogue.ts";
import { DiskSurvey, type Measured } from "../../../scheduler/explain/disk-use.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import { CallError } from "../../mesh/call-error.ts";

const NODE_MS_MAX = 3_500;

/** The deletion gate for contents alone. The caller applies the hold itself. */
export async function usedContents(
  context: ApiContext,
  { ids, keeper }: UsedContentsRequest__Output,
): Promise<UsedContentsReply> {
  const view = (await freshStore(context)).view();
  const lookup = new CatalogueLookup(view, context.now());
  const files = { kind: keeper === "" ? "unpacked" : "content", usedAtMs: Infinity } as const;
  return {
    ids: ids.filter((id) => decideDeletion(lookup, keeper as NodeId, { ...files, id }).kind === "keep"),
    ...defined({ keepBeforeMs: collectionHold(view, context.now()) }),
  };
}

export async function getStorage(
  context: ApiContext,
  { measure, node }: GetStorageRequest__Output,
  user: Principal,
): Promise<Storage> {
  const view = (await freshStore(context)).view();
  const visibility = Visibility.forUser(view, user);
  const artifacts = catalogue(view, context.now());
  const report = reportStorage(view, visibility, context.now(), artifacts.values());
  if (!measure) return report;
  const survey = new DiskSurvey(view, visibility, artifacts, node === "" ? null : (node as NodeId));
  if (node !== "" && survey.nodes.length === 0)
    throw new CallError(status.NOT_FOUND, `there is no node ${node}; to list them: gpumesh node list`);
  const answers = new Map<NodeId, Measured>();
  const signal = AbortSignal.timeout(NODE_MS_MAX);
  // The report says which nodes have not answered.
  await Promise.allSettled(
    survey.nodes.map(async (one) =>
      answers.set(one, await callPeer(context.peers, one, signal, "peer.measureDisk", {})),
    ),
  );
  return { ...report, diskUse: survey.report(answers) };
}
