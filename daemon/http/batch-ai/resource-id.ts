import type { Resource } from "../../../model/resource.ts";
import type { Store } from "../../state-store/store.ts";
import { RequestFault } from "./fault.ts";
import { otherJob } from "./other-jobs.ts";
import type { AuthorizedRequest } from "./route.ts";

/** The start of the routes of all resources. Names of parameters are in small letters, because the router ignores case. */
export const IN_GROUP = "/subscriptions/:subscription/resourceGroups/:group/providers/Microsoft.BatchAI";

const KINDS = [
  ["workspaces", "workspace"],
  ["clusters", "cluster"],
  ["fileServers", "server"],
  ["experiments", "experiment"],
  ["jobs", "job"],
] as const;

export type StateView = ReturnType<Store["view"]>;

export interface ResourceId {
  readonly id: string;
  readonly key: string;
  readonly name: string;
}

/** The id that the path of a request names. Throws a RequestFault for a name that cannot be one. */
export function idOf({ params }: Pick<AuthorizedRequest, "params">): ResourceId {
  const { subscription = "", group = "" } = params;
  if (!/^[-.\w()]{1,90}$/.test(group))
    throw badName("resource group", group, "letters, digits, -, _, . and brackets");
  let id = `/subscriptions/${subscription}/resourceGroups/${group}/providers/Microsoft.BatchAI`;
  let name = "";
  for (const [kind, parameter] of KINDS) {
    const given = params[parameter];
    if (given === undefined) continue;
    if (!/^[-\w]{1,64}$/.test(given)) throw badName(parameter, given, "1 to 64 letters, digits, - and _");
    id += `/${kind}/${given}`;
    name = given;
  }
  return { id, key: id.toLowerCase(), name };
}

function badName(what: string, name: string, allowed: string): RequestFault {
  const message = `${JSON.stringify(name.slice(0, 80))} cannot be the name of a ${what}: give ${allowed}`;
  return new RequestFault(400, "InvalidResourceName", message, { target: what });
}

/** The resource that the path names, or a RequestFault. */
export function resourceOf(asked: Pick<AuthorizedRequest, "params" | "store" | "holder">): Resource {
  const { id, key } = idOf(asked);
  const view = asked.store.view();
  return view.resources.get(key) ?? otherJob(view, asked, id) ?? resourceAt(view, key, id);
}

export function resourceAt({ resources }: Pick<StateView, "resources">, key: string, id: string): Resource {
  const found = resources.get(key);
  if (found !== undefined) return found;
  throw new RequestFault(404, "ResourceNotFound", `The resource '${id}' was not found`, { target: id });
}

/** What has to be there before something can be put or listed below it. */
export function mustHold(
  view: Pick<StateView, "resources">,
  { key, id }: Pick<ResourceId, "id" | "key">,
): void {
  if (view.resources.get(key) !== undefined) return;
  const message = `There is no '${id}': create it first`;
  throw new RequestFault(404, "ParentResourceNotFound", message, { target: id });
}

/** The id of what holds this. */
export function parentOf({ id }: Pick<ResourceId, "id">): Pick<ResourceId, "id" | "key"> {
  const parent = id.split("/").slice(0, -2).join("/");
  return { id: parent, key: parent.toLowerCase() };
}

/** What all resources have in common in answers. */
export function presentName(id: string, type: string): { id: string; name: string; type: string } {
  return { id, name: nameOf(id), type: `Microsoft.BatchAI/${type}` };
}

export function nameOf(id: string): string {
  return id.slice(id.lastIndexOf("/") + 1);
}

export function instant(ms: number): string {
  return new Date(ms).toISOString();
}
