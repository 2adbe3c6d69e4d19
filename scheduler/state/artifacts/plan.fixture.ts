import type { TestCluster } from "../testing/cluster.fixture.ts";
import { catalogue } from "./catalogue.ts";
import { dueCopies, targetsOf } from "./plan.ts";

/** The copies of results that are due, each with its part and targets. */
export function dueResults({ state, now }: TestCluster) {
  return dueCopies(state, catalogue(state, now).values()).flatMap((due) => {
    const { encoding } = due.artifact;
    return encoding.kind === "folders"
      ? [{ part: encoding.part, why: due.why, targets: targetsOf(state, due) }]
      : [];
  });
}
