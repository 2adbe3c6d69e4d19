import { describe, expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { recordsOf, restoreState } from "../records.ts";
import { canonicalState } from "../digest.ts";
import { ANSWERS_MAX } from "../state-view.ts";

function cluster(...names: readonly string[]): TestCluster {
  const made = new TestCluster();
  for (const name of names) made.register(name);
  return made;
}

const bar = { kind: "setVote", at: 1, requestId: "bar-n2", node: nodeId("n2"), vote: "barred" } as const;

describe("setVote", () => {
  it("happens once for each request: a repeated old request undoes nothing", () => {
    const mesh = cluster("n1", "n2");
    mesh.must(bar);
    expect(mesh.node("n2").vote).toBe("barred");
    mesh.must({ ...bar, requestId: "prefer-n2", vote: "preferred" });
    expect(mesh.apply(bar)).toEqual({ kind: "applied" });
    expect(mesh.node("n2").vote).toBe("preferred");
  });

  it("is tried again after a refusal", () => {
    const mesh = cluster("n1");
    expect(mesh.apply(bar)).toMatchObject({ kind: "refused", code: "not-found" });
    mesh.register("n2");
    expect(mesh.apply(bar)).toEqual({ kind: "applied" });
  });
});

describe("answers to requests", () => {
  const request = (nth: number) => ({ ...bar, requestId: `request-${nth}` });

  it("are forgotten after a number of later ones, even on a replica that was restored in between", () => {
    const mesh = cluster("n1", "n2");
    mesh.must(request(0));
    for (let nth = 1; nth <= 10; nth++) mesh.must(request(nth));
    let state = restoreState([...recordsOf(mesh.state)].toReversed(), mesh.state.version);
    expect(canonicalState(state)).toBe(canonicalState(mesh.state));
    for (let nth = 11; nth < ANSWERS_MAX; nth++) state.remember(`request-${nth}`, { kind: "applied" });
    expect(state.answerTo("request-0")).toEqual({ kind: "applied" });
    state = restoreState(recordsOf(state), state.version);
    state.remember("one more", { kind: "applied" });
    expect(state.answerTo("request-0")).toBeNull();
    expect(state.answerTo("request-1")).toEqual({ kind: "applied" });
    expect(state.answerTo("one more")).toEqual({ kind: "applied" });
    expect(state.answers.size).toBe(ANSWERS_MAX);
  });
});

describe("recoverMesh", () => {
  const recover = {
    kind: "recoverMesh",
    at: 86_400_000,
    survivor: nodeId("n3"),
    leftBehind: [1, 2],
  } as const;

  it("begins a new epoch, with fences above all earlier ones", () => {
    const mesh = cluster("n1", "n2", "n3");
    const job = mesh.submit();
    mesh.must(recover);
    expect(mesh.state.mesh).toMatchObject({ recoveryEpoch: 1, recoveredAt: 86_400_000 });
    mesh.place(job, "n3");
    expect(mesh.attempt(job).fence).toEqual({ epoch: 1, index: mesh.log.length });
  });

  it("uses no number that the lost members may have given out", () => {
    const mesh = cluster("n1", "n2", "n3");
    const [before, again] = [mesh.submit(), mesh.submit()];
    mesh.run(again, "n3");
    mesh.must(recover);
    mesh.exit(again, "n3", 1);
    mesh.stop(again);
    mesh.place(before, "n3");
    expect(mesh.attempt(before).number).toBe(1_001);
    const after = mesh.submit();
    expect(after).toBe(100_001_003);
    mesh.place(after, "n3");
    expect(mesh.attempt(after).number).toBe(1);
    mesh.must({ ...recover, at: 86_400_001 });
    expect(mesh.submit()).toBe(200_002_004);
    mesh.stop(before);
    expect(mesh.job(before).attempts).toBe(1_001);
  });

  it("never admits the excluded members again, and says how they can come back", () => {
    const mesh = cluster("n1", "n2", "n3");
    mesh.must(recover);
    expect(() => mesh.register("n1")).toThrow(
      "this mesh was recovered at 1970-01-02T00:00:00Z without n1, whose data folder predates the recovery; " +
        "move the data folder aside and join again under another name. The mesh loses the results that only this node has",
    );
    expect(mesh.apply({ ...bar, vote: "preferred" })).toMatchObject({ kind: "refused", code: "impossible" });
    mesh.register("n3");
    mesh.register("n4");
    expect(mesh.node("n4").leftBehindAt).toBeNull();
  });
});

describe("configureMesh", () => {
  it("changes how long the mesh waits for a lost voter", () => {
    const mesh = cluster("n1");
    mesh.must({
      kind: "configureMesh",
      at: 1,
      requestId: "faster",
      voterReplaceAfterMs: 1_000,
      votersMax: null,
    });
    mesh.must({ kind: "configureMesh", at: 1, requestId: "fewer", voterReplaceAfterMs: null, votersMax: 3 });
    expect(mesh.state.mesh).toMatchObject({ voterReplaceAfterMs: 1_000, votersMax: 3 });
  });
});
