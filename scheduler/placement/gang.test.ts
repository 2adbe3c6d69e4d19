import { describe, expect, it } from "vitest";
import type { JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { Draft } from "./draft.ts";
import { findPlacement, type Placement } from "./gang.ts";
import { linksWithin } from "./links.fixture.ts";

function cluster(...names: string[]): TestCluster {
  const made = new TestCluster();
  for (const name of names) made.register(name);
  return made;
}

function tryPlace(on: TestCluster, spec: Partial<JobSpec>): Placement {
  return findPlacement(new Draft(on.state), on.job(on.submit(spec)));
}

function nodesOf(placement: Placement): string[] {
  if (placement.kind === "waits") throw new Error("it waits");
  return placement.parts.map((part) => part.node);
}

describe("placeGang", () => {
  it("takes the lowest free GPUs of each node", () => {
    const c = cluster("dev1");
    c.run(c.submit({ shape: { kind: "share", gpus: 2, slots: 1 } }), "dev1");
    expect(tryPlace(c, { shape: { kind: "share", gpus: 3, slots: 1 } })).toMatchObject({
      kind: "placed",
      parts: [{ node: "dev1", gpus: ["GPU-dev1-2", "GPU-dev1-3", "GPU-dev1-4"], slots: 1 }],
    });
  });

  it("takes linked GPUs together, with the same indexes on equal nodes, and leaves linked pairs to jobs that need them", () => {
    const c = cluster();
    for (const name of ["dev1", "dev2"]) {
      c.register(name, { gpus: 4, links: linksWithin([0, 1], [2, 3]) });
      c.run(c.submit(), name);
    }
    const gpusFor = (gpus: number): unknown => {
      const placement = tryPlace(c, { nodeCount: 2, shape: { kind: "share", gpus, slots: 1 } });
      return placement.kind === "placed" && placement.parts.map((part) => part.gpus);
    };
    expect(gpusFor(1)).toEqual([["GPU-dev1-1"], ["GPU-dev2-1"]]);
    expect(gpusFor(2)).toEqual([
      ["GPU-dev1-2", "GPU-dev1-3"],
      ["GPU-dev2-2", "GPU-dev2-3"],
    ]);
  });

  it("packs: prefers the fullest node that fits", () => {
    const c = cluster("dev1", "dev2", "dev3");
    c.run(c.submit({ shape: { kind: "share", gpus: 4, slots: 1 } }), "dev2");
    c.run(c.submit({ shape: { kind: "share", gpus: 7, slots: 1 } }), "dev3");
    expect(nodesOf(tryPlace(c, { shape: { kind: "share", gpus: 2, slots: 1 } }))).toEqual(["dev2"]);
    expect(nodesOf(tryPlace(c, { nodeCount: 2, shape: { kind: "share", gpus: 1, slots: 1 } }))).toEqual([
      "dev2",
      "dev3",
    ]);
  });

  it("tries a failed job on other nodes first, and goes back only when there are none", () => {
    const c = cluster("dev1", "dev2");
    const job = c.submit({ maxRetries: 2 });
    const place = (): string[] => nodesOf(findPlacement(new Draft(c.state), c.job(job)));
    for (const name of ["dev1", "dev2"]) {
      expect(place()).toEqual([name]);
      c.run(job, name);
      c.exit(job, name, 1);
      c.stop(job);
    }
    expect(place()).toEqual(["dev1"]);
  });

  it("spreads: prefers the emptiest nodes of any rack, and leaves GPUs to jobs that need them", () => {
    const c = new TestCluster();
    for (const name of ["a1", "a2", "b1", "b2"]) c.register(name, { labels: [`rack=${name.slice(0, 1)}`] });
    c.register("c1", { gpus: 0 });
    c.register("c2", { gpus: 0 });
    c.run(c.submit({ shape: { kind: "share", gpus: 4, slots: 1 } }), "a1");
    c.run(c.submit({ shape: { kind: "share", gpus: 2, slots: 1 } }), "b1");
    c.run(c.submit({ shape: { kind: "share", gpus: 0, slots: 1 } }), "c1");
    const spread = (nodeCount: number, gpus = 1): string[] =>
      nodesOf(tryPlace(c, { nodeCount, shape: { kind: "share", gpus, slots: 1 }, spread: true }));
    expect(spread(1)).toEqual(["a2"]);
    expect(spread(2)).toEqual(["a2", "b2"]);
    expect(spread(3)).toEqual(["a2", "b1", "b2"]);
    expect(spread(1, 0)).toEqual(["c2"]);
    const inOneRack = tryPlace(c, { nodeCount: 2, sameLabel: "rack", spread: true });
    expect(nodesOf(inOneRack)).toEqual(["b1", "b2"]);
  });

  it("keeps jobs without GPUs off the nodes that have some", () => {
    const c = cluster("dev1");
    c.register("dev2", { gpus: 0 });
    expect(nodesOf(tryPlace(c, { shape: { kind: "share", gpus: 0, slots: 4 } }))).toEqual(["dev2"]);
  });

  it("takes equal nodes in the order of their names", () => {
    expect(nodesOf(tryPlace(cluster("dev3", "dev1", "dev2"), { nodeCount: 2 }))).toEqual(["dev1", "dev2"]);
  });

  it("takes all ranks or none", () => {
    const c = cluster("dev1", "dev2");
    c.register("dev3", { pool: "other" });
    c.register("dev4", { gpus: 4 });
    c.expire("dev2");
    const draft = new Draft(c.state);
    const job = c.job(c.submit({ nodeCount: 2, shape: { kind: "share", gpus: 8, slots: 1 } }));
    const before = [...draft.nodes()];
    expect(findPlacement(draft, job)).toEqual({ kind: "waits", fits: 1 });
    expect([...draft.nodes()]).toEqual(before);
  });

  it("gives a whole node only when it is empty, with every GPU and every slot", () => {
    const c = cluster("dev1");
    c.register("dev2", { gpus: 7 });
    c.run(c.submit(), "dev1");
    const placement = tryPlace(c, { shape: { kind: "wholeNode", gpusAtLeast: 7 } });
    expect(placement).toMatchObject({ kind: "placed", parts: [{ node: "dev2", slots: 16 }] });
    if (placement.kind === "placed") expect(placement.parts[0]?.gpus).toHaveLength(7);
    expect(tryPlace(c, { shape: { kind: "wholeNode", gpusAtLeast: 8 } }).kind).toBe("waits");
  });
});

describe("a node that a job holds whole", () => {
  it("takes no other job, not even one that asks for nothing, in the state and in the draft", () => {
    const nothing: Partial<JobSpec> = { shape: { kind: "share", gpus: 0, slots: 0 } };
    const c = cluster("dev1");
    const whole = c.submit({ shape: { kind: "wholeNode", gpusAtLeast: 0 } });
    const small = c.submit(nothing);
    const draft = new Draft(c.state);
    expect(findPlacement(draft, c.job(whole)).kind).toBe("placed");
    expect(findPlacement(draft, c.job(small)).kind).toBe("waits");
    c.place(whole, "dev1");
    expect(tryPlace(c, nothing).kind).toBe("waits");
  });
});

describe("Draft", () => {
  it("is the same as at the checkpoint after a rollback", () => {
    const c = cluster("dev1", "dev2");
    const first = c.job(c.submit({ shape: { kind: "share", gpus: 8, slots: 1 } }));
    const second = c.job(c.submit({ nodeCount: 2, shape: { kind: "share", gpus: 0, slots: 3 } }));
    const draft = new Draft(c.state);
    findPlacement(draft, first);
    const kept = [...draft.nodes()];
    const checkpoint = draft.checkpoint();
    findPlacement(draft, second);
    findPlacement(draft, { ...second, id: c.submit() });
    expect([...draft.nodes()]).not.toEqual(kept);
    draft.rollback(checkpoint);
    expect([...draft.nodes()]).toEqual(kept);
  });

  it("never touches the state", () => {
    const c = cluster("dev1");
    const job = c.job(c.submit());
    findPlacement(new Draft(c.state), job);
    expect(c.state.allocationsOf(c.node("dev1").id)).toEqual([]);
    expect(c.job(job.id)).toBe(job);
  });

  it("throws when it has to give what is not free", () => {
    const c = cluster("dev1");
    const job = c.job(c.submit({ shape: { kind: "share", gpus: 8, slots: 1 } }));
    const draft = new Draft(c.state);
    const placement = findPlacement(draft, job);
    if (placement.kind === "waits") throw new Error("it waits");
    const again = { job: job.id, attempt: 2, spec: job.spec, parts: placement.parts, rendezvousPort: 29_400 };
    expect(() => draft.take(again)).toThrow("job 1 was drafted on node dev1, where it does not fit");
  });
});
