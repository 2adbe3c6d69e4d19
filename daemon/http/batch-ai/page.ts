import { setImmediate as nextTurn } from "node:timers/promises";
import type { Resource } from "../../../model/resource.ts";
import { RequestFault } from "./fault.ts";
import { found, type AuthorizedRequest, type Reply } from "./route.ts";

const RESULTS_MAX = 1_000;
const TOKEN_PARAMETER = "$skiptoken";
/** After so many entries the list lets the daemon's other work have a turn. */
const ENTRIES_PER_TURN = 50;

/** The place after which a page begins; undefined for the first one. */
export function placeOfPage({ query }: Pick<AuthorizedRequest, "query">): string | undefined {
  const token = query.get(TOKEN_PARAMETER);
  return token === null ? undefined : Buffer.from(token, "base64url").toString("utf8");
}

/** A number in the query within its limits. */
export function numberOf(
  { query }: Pick<AuthorizedRequest, "query">,
  name: string,
  { least, most, otherwise }: { readonly least: number; readonly most: number; readonly otherwise: number },
): number {
  const text = query.get(name);
  if (text === null) return otherwise;
  const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= least && value <= most) return value;
  const message = `${name} is ${JSON.stringify(text.slice(0, 40))}: give ${least} to ${most}`;
  throw new RequestFault(400, "InvalidQueryParameterValue", message, { target: name });
}

/**
 * One page of a list. The link to the next one is absolute, because Batch AI's client would send a relative one to Azure.
 *
 * @param entries what comes after `placeOfPage`, each with its place
 */
export async function page(
  asked: Pick<AuthorizedRequest, "query" | "origin" | "path">,
  entries: Iterable<{ readonly place: string; readonly present: () => object }>,
): Promise<Reply> {
  const most = numberOf(asked, "maxresults", { least: 1, most: RESULTS_MAX, otherwise: RESULTS_MAX });
  const value: object[] = [];
  let last = "";
  for (const { place, present } of entries) {
    if (value.length < most) value.push(present());
    else return found({ value, nextLink: linkAfter(asked, last) });
    last = place;
    if (value.length % ENTRIES_PER_TURN === 0) await nextTurn();
  }
  return found({ value });
}

/** One page of the resources whose keys begin so. */
export function listOf(
  asked: AuthorizedRequest,
  prefix: string,
  present: (resource: Resource) => object,
): Promise<Reply> {
  const { resources } = asked.store.view();
  const held = resources.below(prefix, placeOfPage(asked));
  return page(
    asked,
    held.map((resource) => ({ place: resource.key, present: () => present(resource) })),
  );
}

/** Without `=` in any value: the client drops such parameters. */
function linkAfter(
  { query, origin, path }: Pick<AuthorizedRequest, "query" | "origin" | "path">,
  place: string,
): string {
  const next = new URLSearchParams(query);
  next.set(TOKEN_PARAMETER, Buffer.from(place, "utf8").toString("base64url"));
  return `${origin}${path}?${next.toString()}`;
}
