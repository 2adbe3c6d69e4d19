import type { Resource } from "../../../model/resource.ts";
import { resultOf } from "../../api/api-context.ts";
import { endHeld } from "./end-held.ts";
import { page, placeOfPage } from "./page.ts";
import { idOf, IN_GROUP, instant, mustHold, parentOf, presentName, resourceOf } from "./resource-id.ts";
import { found, type AuthorizedRequest, type Reply, type Route } from "./route.ts";

const PATH = `${IN_GROUP}/workspaces/:workspace/experiments`;

export const experimentRoutes: readonly Route[] = [
  { method: "GET", path: PATH, action: "workspaces/experiments/read", answer: list },
  { method: "PUT", path: `${PATH}/:experiment`, action: "workspaces/experiments/write", answer: put },
  {
    method: "GET",
    path: `${PATH}/:experiment`,
    action: "workspaces/experiments/read",
    answer: (asked) => found(present(resourceOf(asked))),
  },
  {
    method: "DELETE",
    path: `${PATH}/:experiment`,
    action: "workspaces/experiments/delete",
    answer: (asked) => endHeld(asked, idOf(asked)),
  },
];

async function put(asked: AuthorizedRequest): Promise<Reply> {
  const { context, store, requestId } = asked;
  const { id, key } = idOf(asked);
  mustHold(store.view(), parentOf({ id }));
  if (store.view().resources.get(key) === undefined) {
    const resource = { id, key, uid: requestId, body: "{}" };
    await resultOf(store.propose({ kind: "putResource", at: context.now(), requestId, resource }));
  }
  return found(present(resourceOf(asked)));
}

function list(asked: AuthorizedRequest): Promise<Reply> {
  const holder = idOf(asked);
  const { resources } = asked.store.view();
  mustHold({ resources }, holder);
  const experiments = function* () {
    let after = placeOfPage(asked);
    for (;;) {
      const [next] = resources.below(`${holder.key}/experiments/`, after);
      if (next === undefined) return;
      // Its jobs come next, and are left out.
      after = `${next.key}/~`;
      yield { place: after, present: () => present(next) };
    }
  };
  return page(asked, experiments());
}

function present({ id, madeAt }: Resource): object {
  const times = { creationTime: instant(madeAt), provisioningStateTransitionTime: instant(madeAt) };
  const properties = { ...times, provisioningState: "succeeded" };
  return { ...presentName(id, "workspaces/experiments"), properties };
}
