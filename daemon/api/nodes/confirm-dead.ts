import { nodeId } from "../../../model/ids.ts";
import type { ConfirmDeadReply } from "../../../proto/gen/gpumesh/v1/ConfirmDeadReply.ts";
import type { ConfirmDeadRequest__Output } from "../../../proto/gen/gpumesh/v1/ConfirmDeadRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf } from "../api-context.ts";

export async function confirmDead(
  context: ApiContext,
  { requestId, node }: ConfirmDeadRequest__Output,
  user: Principal,
): Promise<ConfirmDeadReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  await resultOf(
    store.propose({ kind: "confirmDead", at: context.now(), requestId, node: nodeId(node), by: user.name }),
  );
  return {};
}
