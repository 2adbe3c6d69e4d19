import type { NodeRecord } from "../../../model/node/node.ts";
import { parseAddress } from "../../../model/text/address.ts";
import { urlOf } from "../../installer/join-line.ts";

/** The URL of the node's HTTPS port; undefined if it has reported none. */
export function formatHttpsUrl({ facts }: Pick<NodeRecord, "facts">): string | undefined {
  if (facts?.httpPort === undefined) return undefined;
  return urlOf(parseAddress(facts.address)?.host ?? facts.address, facts.httpPort);
}
