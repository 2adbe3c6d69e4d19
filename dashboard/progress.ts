import { h, type ComponentChild } from "preact";
import type { JobArray__Output as JobArray } from "../proto/gen/gpumesh/v1/JobArray.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { count } from "./words.ts";

const ORDER = [
  "succeeded",
  "stopped early",
  "cancelled",
  "failed",
  "terminating",
  "running",
  "starting",
  "queued",
  "not submitted",
];

export function arrayProgress({ membersByState, items }: JobArray): ComponentChild {
  return progressBar(membersByState, items?.failed ? `; ${count(items.failed, "item")} failed` : "");
}

export function sweepProgress({ trials, trialsByState, stoppedEarly = 0 }: Sweep): ComponentChild {
  return progressBar({
    ...trialsByState,
    cancelled: (trialsByState["cancelled"] ?? 0) - stoppedEarly,
    "stopped early": stoppedEarly,
    "not submitted": Object.values(trialsByState).reduce((left, some) => left - some, trials),
  });
}

/** A segment for each state, and the same in words. */
function progressBar(counts: Readonly<Record<string, number>>, remark = ""): ComponentChild {
  const states = ORDER.filter((state) => (counts[state] ?? 0) > 0);
  const segments = states.map((state) => h("i", { "data-fill": state, style: { flexGrow: counts[state] } }));
  const words = states.map((state) => `${counts[state]} ${state}`).join(", ");
  return h("div", { class: "progress" }, h("div", null, segments), words, remark);
}
