import { formatInstant } from "../../../model/text/instant.ts";
import type { Filter } from "../filter.ts";

/** A drained node takes no new work. */
export const drained: Filter = {
  name: "drained",
  check: ({ isDrained }) => !isDrained,
  explain: ({ record: { drain } }) =>
    drain === null
      ? "not drained"
      : `drained since ${formatInstant(drain.since)} by ${drain.by}${drain.reason === "" ? "" : `: ${drain.reason}`}`,
  cause: ({ record: { drain } }) => (drain?.reason ? `drained: ${drain.reason}` : "drained"),
  isPerNode: true,
};
