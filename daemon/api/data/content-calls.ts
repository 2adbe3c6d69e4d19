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
  _request: GetStorageRequest__Output,
  user: Principal,
): Promise<Storage> {
  const view = (await freshStore(context)).view();
  return reportStorage(view, Visibility.forUser(view, user), context.now());
}
