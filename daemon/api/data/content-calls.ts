import { contentsInUse } from "../../../scheduler/explain/data-sets.ts";
import type { UsedContentsReply } from "../../../proto/gen/gpumesh/v1/UsedContentsReply.ts";
import type { UsedContentsRequest__Output } from "../../../proto/gen/gpumesh/v1/UsedContentsRequest.ts";
import { defined } from "../../../scheduler/model/defined.ts";
import { collectionHold } from "../../../scheduler/state/artifacts/audit.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import type { GetStorageRequest__Output } from "../../../proto/gen/gpumesh/v1/GetStorageRequest.ts";
import type { Storage } from "../../../proto/gen/gpumesh/v1/Storage.ts";
import { reportStorage } from "../../../scheduler/explain/storage.ts";
import { Visibility } from "../../../scheduler/state/visibility.ts";

export async function usedContents(
  context: ApiContext,
  { ids, keeper }: UsedContentsRequest__Output,
): Promise<UsedContentsReply> {
  const view = (await freshStore(context)).view();
  return {
    ids: [...contentsInUse(view, new Set(ids), keeper, context.now())],
    ...defined({ keepBeforeMs: collectionHold(view, context.now()) }),
  };
}

export async function getStorage(
  context: ApiContext,
  _request: GetStorageRequest__Output,
  user: string,
): Promise<Storage> {
  const view = (await freshStore(context)).view();
  return reportStorage(view, Visibility.forUser(view, user), context.now());
}
