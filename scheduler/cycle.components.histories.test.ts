import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { JobSpec } from "../model/job/job.ts";
import { canonicalState } from "../state/digest.ts";
import { recordsOf, restoreState } from "../state/records.ts";
import { specOf } from "../state/testing/generators/specs.fixture.ts";
import { bringUp, drawCommands, histories } from "../state/testing/history.fixture.ts";
import { checkInvariants } from "../state/testing/invariants.ts";
import { cycle } from "./cycle.ts";
import { guessNextNodes } from "./prefetch/next-nodes.ts";
import { joinComponents } from "../model/job/component-specs.ts";

const pick = fc.nat({ max: 999 });
const jobs = fc.array(fc.array(fc.tuple(pick, pick, pick), { minLength: 2, maxLength: 3 }), {
  minLength: 2,
  maxLength: 5,
});

/** Each has one node. Every other one is a server. */
function specOfComponents(picks: readonly (readonly [number, number, number])[]): JobSpec {
  const specs = picks.map(([a, b, c], nth) => {
    const { alternatives: _, ...spec } = specOf(a, 3 * b, c);
    return [`c${nth}`, { ...spec, ...(nth > 0 && b % 3 > 0 && { ready: "port" }) }] as const;
  });
  return joinComponents(new Map(specs));
}

it("whatever befalls nodes and jobs, components run and end together, and every plan for them is accepted", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(jobs, histories(250, ["placeGang", "makeRoom"]), (components, { steps }) => {
      // The cluster checks all invariants after every command, and throws.
      const cluster = bringUp();
      for (const picks of components) cluster.submit(specOfComponents(picks));
      for (const command of drawCommands(cluster, steps)) {
        cluster.apply(command);
        for (const planned of cycle(cluster.state, cluster.now, { token: () => "secret" }))
          cluster.must(planned);
        guessNextNodes(cluster.state, cluster.now);
        for (const { spec, state, history } of cluster.state.jobs.values()) {
          const outcome = history.at(-1)?.outcome;
          if (spec.component) seen.add(state.kind).add(outcome?.kind === "retry" ? outcome.cause.kind : "");
        }
      }
      const restored = restoreState([...recordsOf(cluster.state)].toReversed(), cluster.state.version);
      expect(canonicalState(restored)).toBe(canonicalState(cluster.state));
      checkInvariants(restored);
    }),
    { numRuns: 40 },
  );
  expect([...seen]).toEqual(
    expect.arrayContaining(["running", "failed", "cancelled", "interruption", "preemption"]),
  );
});
