import type { Filter } from "../filter.ts";
import { RENDEZVOUS_PORTS_MAX } from "../../../state/planning/free-capacity.ts";

/** The node has a free rendezvous port. Any node of a gang may become its head, so each needs one. */
export const ports: Filter = {
  name: "ports",
  check: ({ canBeHead }) => canBeHead,
  explain: () => `all ${RENDEZVOUS_PORTS_MAX} rendezvous ports on this node are in use by other jobs`,
};
