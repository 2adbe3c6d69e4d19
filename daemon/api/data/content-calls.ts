import { contentsInUse } from "../../../scheduler/explain/data-sets.ts";
import type { UsedContentsReply } from "../../../proto/gen/gpumesh/v1/UsedContentsReply.ts";
import type { UsedContentsRequest__Output } from "../../../proto/gen/gpumesh/v1/UsedContentsRequest.ts";
import { freshStore, type ApiContext } from "../api-context.ts";

export async function usedContents(
  context: ApiContext,
  { ids, keeper }: UsedContentsRequest__Output,
): Promise<UsedContentsReply> {
  const view = (await freshStore(context)).view();
  return { ids: [...contentsInUse(view, new Set(ids), keeper, context.now())] };
}
