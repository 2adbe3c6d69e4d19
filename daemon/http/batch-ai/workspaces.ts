import { z } from "zod";
import type { Resource } from "../../../model/resource.ts";
import { resultOf } from "../../api/api-context.ts";
import { bodyOf } from "./body.ts";
import { endHeld } from "./end-held.ts";
import { RequestFault } from "./fault.ts";
import { page, placeOfPage } from "./page.ts";
import { idOf, IN_GROUP, instant, presentName, resourceOf } from "./resource-id.ts";
import { found, type AuthorizedRequest, type Reply, type Route } from "./route.ts";

const tags = z.record(z.string().max(512), z.string("must be a string").max(256)).optional();
const workspace = z.object({ location: z.string("must be a string").min(1, "is empty").max(90), tags });
const change = z.object({ tags });
type Body = z.infer<typeof workspace>;

export const workspaceRoutes: readonly Route[] = [
  {
    method: "GET",
    path: "/subscriptions/:subscription/providers/Microsoft.BatchAI/workspaces",
    action: "workspaces/read",
    answer: (asked) => list(asked, `/subscriptions/${asked.params["subscription"]}/`),
  },
  {
    method: "GET",
    path: `${IN_GROUP}/workspaces`,
    action: "workspaces/read",
    answer: (asked) => list(asked, `${idOf(asked).id}/`),
  },
  { method: "PUT", path: `${IN_GROUP}/workspaces/:workspace`, action: "workspaces/write", answer: put },
  { method: "PATCH", path: `${IN_GROUP}/workspaces/:workspace`, action: "workspaces/write", answer: patch },
  {
    method: "GET",
    path: `${IN_GROUP}/workspaces/:workspace`,
    action: "workspaces/read",
    answer: (asked) => found(present(resourceOf(asked))),
  },
  {
    method: "DELETE",
    path: `${IN_GROUP}/workspaces/:workspace`,
    action: "workspaces/delete",
    answer: (asked) => endHeld(asked, idOf(asked)),
  },
];

async function put(asked: AuthorizedRequest): Promise<Reply> {
  const { id, key } = idOf(asked);
  const body = bodyOf(workspace, asked.body);
  const before = asked.store.view().resources.get(key);
  const { location = body.location } = before === undefined ? {} : read(before);
  if (location.toLowerCase() !== body.location.toLowerCase())
    throw new RequestFault(
      409,
      "InvalidResourceLocation",
      `'${id}' is in ${location}, and its location cannot be changed`,
    );
  return keep(asked, body);
}

function patch(asked: AuthorizedRequest): Promise<Reply> {
  const before = read(resourceOf(asked));
  return keep(asked, { ...before, tags: bodyOf(change, asked.body).tags ?? before.tags });
}

async function keep(asked: AuthorizedRequest, body: Body): Promise<Reply> {
  const { context, store, requestId } = asked;
  const { id, key } = idOf(asked);
  const resource = { id, key, uid: requestId, body: JSON.stringify(body) };
  await resultOf(store.propose({ kind: "putResource", at: context.now(), requestId, resource }));
  return found(present(resourceOf(asked)));
}

/** Those whose ids begin so. Jobs and all else that workspaces hold are not looked at. */
function list(asked: AuthorizedRequest, start: string): Promise<Reply> {
  const { resources } = asked.store.view();
  const prefix = start.toLowerCase();
  const only = asked.holder.workspace?.toLowerCase();
  const workspaces = function* () {
    let after = placeOfPage(asked);
    for (;;) {
      const [next] = resources.below(prefix, after);
      if (next === undefined) return;
      if (only === undefined || next.key.endsWith(`/${only}`))
        yield { place: `${next.key}/~`, present: () => present(next) };
      after = `${next.key}/~`;
    }
  };
  return page(asked, workspaces());
}

function read({ body }: Resource): Body {
  return JSON.parse(body) as Body;
}

function present(resource: Resource): object {
  const { location, tags: labels } = read(resource);
  const { id, madeAt } = resource;
  const times = { creationTime: instant(madeAt), provisioningStateTransitionTime: instant(madeAt) };
  return {
    ...presentName(id, "workspaces"),
    location,
    ...(labels && { tags: labels }),
    properties: { ...times, provisioningState: "succeeded" },
  };
}
