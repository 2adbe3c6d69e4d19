import { expect, it } from "vitest";
import type { Subscription } from "../../model/events/subscription.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const wish = { on: ["job"], way: "webhook", sealed: "sealed", shown: "host" } as const;

it("keeps who is told of what, how far, and the last failures", () => {
  const cluster = new TestCluster();
  cluster.register("n1");
  const set = (value: typeof wish | null) => {
    const requestId = `set-${cluster.log.length}`;
    const command = { kind: "setSubscription", at: cluster.now, requestId, name: "ops", by: "ann" } as const;
    return cluster.apply({ ...command, wish: value });
  };
  const note = (
    result: { readonly told: string } | { readonly failure: string },
  ): Subscription | undefined => {
    cluster.apply({ kind: "noteTold", at: cluster.now, name: "ops", result });
    return cluster.state.mesh?.subscriptions?.[0];
  };
  expect(set(null)).toMatchObject({ code: "not-found" });
  set(wish);
  expect(cluster.state.mesh?.subscriptions).toMatchObject([{ ...wish, told: `${cluster.log.length}.0` }]);
  note({ failure: "busy" });
  expect(note({ failure: "no answer" })?.trouble).toMatchObject({ times: 2, message: "no answer" });
  expect(note({ told: "99.1" })).toMatchObject({ told: "99.1" });
  expect(note({ told: "99.1" })?.trouble).toBeUndefined();
  expect(set(null).kind).toBe("applied");
  expect(note({ told: "99.2" })).toBeUndefined();
});
