import { describe, expect, it } from "vitest";
import type { ReserveNodes } from "../../model/node/drain-command.ts";
import { nodeId } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const NOON = 1_777_636_800_000;
const times = { at: NOON, from: NOON, until: NOON + 3_600_000 };
const reserve = (requestId: string, change: Partial<ReserveNodes> = {}): ReserveNodes => {
  const asked = { nodes: [nodeId("dev1")], forWhom: ["alice"], by: "ada", reason: "paper" };
  return { kind: "reserveNodes", requestId, ...asked, ...times, ...change };
};

function clusterOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

describe("a reservation", () => {
  it("is refused while others have reserved one of the nodes; the same users can change theirs", () => {
    const cluster = clusterOf("dev1", "dev2");
    cluster.must(reserve("first"));
    const other = { nodes: [nodeId("dev2"), nodeId("dev1")], forWhom: ["bob"] };
    expect(cluster.apply(reserve("second", other))).toMatchObject({
      code: "already-exists",
      reason:
        "node dev1 is reserved from 2026-05-01T12:00:00Z until 2026-05-01T13:00:00Z for alice: paper; to release it: gpumesh node release dev1",
    });
    cluster.must(reserve("third", { until: NOON + 60_000 }));
    expect(cluster.node("dev1").reservation?.until).toBe(NOON + 60_000);
    cluster.must(reserve("fourth", { ...other, at: NOON + 60_000 }));
    expect(cluster.node("dev1").reservation?.forWhom).toEqual(["bob"]);
  });

  it("refuses plans for other users' jobs when it begins, and none of their jobs starts there", () => {
    const cluster = clusterOf("dev1");
    const [planned, placed] = [1, 2].map(() => cluster.submit({}, undefined, "bob"));
    const before = cluster.plan(planned!, "dev1");
    cluster.place(placed!, "dev1");
    cluster.prepare(placed!);
    const turn = { kind: "turnReservation", node: nodeId("dev1") } as const;
    expect(cluster.apply({ ...turn, at: NOON })).toMatchObject({ reason: "node dev1 is not reserved" });
    cluster.must(reserve("first"));
    expect(cluster.apply({ ...turn, at: NOON - 1 })).toMatchObject({ code: "stale" });
    cluster.must({ ...turn, at: NOON });
    const reason = "node dev1 is reserved until 2026-05-01T13:00:00Z for alice: paper";
    expect(cluster.apply(before)).toMatchObject({ code: "stale", reason });
    expect(() => cluster.start(placed!)).toThrow("job 2 has to leave node dev1");
    cluster.must({ kind: "moveGang", at: NOON, job: placed!, attempt: 1 });
    cluster.stop(placed!);
    expect(cluster.job(placed!).state).toMatchObject({ kind: "queued", because: reason });
    cluster.must({ kind: "releaseNodes", at: NOON, requestId: "release", nodes: [nodeId("dev1")] });
    cluster.place(planned!, "dev1");
  });
});
