import { describe, expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const names = ["dev1", "dev2", "dev3"];

function cluster(): TestCluster {
  const mesh = new TestCluster();
  for (const name of names) mesh.register(name);
  return mesh;
}

function change(generation: number, members = names) {
  return { kind: "changeWitnesses", at: 1, generation, members: members.map(nodeId) } as const;
}

describe("the witnesses of a mesh", () => {
  it("change by a second set beside the present one, which is removed when no node relies on it", () => {
    const mesh = cluster();
    const [first, ...others] = names.map((name) => mesh.node(name).session);
    mesh.must(change(1));
    expect(mesh.state.mesh?.witnesses).toMatchObject({
      current: { generation: 0 },
      next: { members: names },
    });
    const retire = { kind: "retireWitnesses", at: 1, generation: 1 } as const;
    expect(mesh.apply({ ...retire, reliedOnBy: others })).toMatchObject({
      code: "stale",
      reason: "node dev1 may still rely on witness set 0",
    });
    mesh.must({ ...retire, reliedOnBy: [...others, first!] });
    expect(mesh.state.mesh?.witnesses).toMatchObject({
      current: { generation: 1, members: names },
      next: null,
    });
  });

  it("wait for no lost node, and for a returned node in its new session", () => {
    const mesh = cluster();
    const sessions = names.map((name) => mesh.node(name).session);
    mesh.must(change(1));
    mesh.expire("dev3");
    mesh.register("dev3");
    const retire = { kind: "retireWitnesses", at: 1, generation: 1, reliedOnBy: sessions } as const;
    expect(mesh.apply(retire)).toMatchObject({ code: "stale" });
    mesh.expire("dev3");
    mesh.must(retire);
  });

  it("change one set at a time, to at most 15 known nodes", () => {
    const mesh = cluster();
    expect(mesh.apply(change(2))).toMatchObject({ code: "stale" });
    expect(mesh.apply(change(1, ["dev9"]))).toMatchObject({ code: "not-found" });
    expect(mesh.apply(change(1, ["dev1", "dev1"]))).toMatchObject({ code: "impossible" });
    mesh.must(change(1));
    expect(mesh.apply(change(1))).toMatchObject({ code: "stale" });
    expect(mesh.apply(change(2))).toMatchObject({ code: "stale" });
  });
});
