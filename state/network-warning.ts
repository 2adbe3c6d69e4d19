import type { Attempt } from "../model/job/job.ts";
import { chosenNetwork, FIREWALL_CURE, NAT_ADDRESSES, NAT_WARNING } from "../model/node/network-survey.ts";
import type { StateView } from "./state-view.ts";

/** Why the ranks of a gang may be slow to reach each other, or fail to; undefined if nothing is known. */
export function networkWarning(
  { nodes }: Pick<StateView, "nodes">,
  { parts, survey = [] }: Attempt,
): string | undefined {
  const chosen = chosenNetwork(survey);
  if (chosen?.name === NAT_ADDRESSES) return NAT_WARNING;
  const broken = chosen ? undefined : survey.find(({ cut }) => cut !== undefined);
  if (broken) return `when the job started, ${broken.reason}; if its ranks communicate, ${FIREWALL_CURE}`;
  const [one, other] = Map.groupBy(parts, ({ node }) => nodes.get(node)?.facts?.site).values();
  return (
    other &&
    `the job spans sites: a round trip between ${one?.[0]?.node} and ${other[0]?.node} takes over 10 ms, which slows each all-reduce`
  );
}
