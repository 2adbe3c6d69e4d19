import { describe, expect, it } from "vitest";
import { nodeId, type NodeId } from "../../model/ids.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import type { TestMachine } from "../../state/testing/cluster.fixture.ts";
import { wantedWitnesses } from "./wanted-witnesses.ts";

const spot: TestMachine = { spot: true };
const dedicated: TestMachine = {};

/** A mesh of nodes a, b, c, ... in which only the first one votes. */
function mesh(...machines: readonly TestMachine[]): TestCluster {
  const cluster = new TestCluster();
  machines.forEach((machine, nth) => cluster.register(String.fromCodePoint(97 + nth), machine));
  return cluster;
}

function wanted(cluster: TestCluster, voters = [1], now = cluster.now): string {
  return wantedWitnesses(cluster.state, voters, now).join("");
}

/** The nodes with these letters as names. */
function named(letters: string): readonly NodeId[] {
  return letters.split("").map(nodeId);
}

describe("the witnesses that a mesh should have", () => {
  it("are its dedicated machines, or all if none is dedicated", () => {
    expect(wanted(mesh(dedicated))).toBe("a");
    expect(wanted(mesh(spot, spot, spot))).toBe("abc");
    expect(wanted(mesh(spot, dedicated, spot, dedicated))).toBe("bd");
  });

  it("are a single dedicated machine alone, and with the voters that were promoted", () => {
    const cluster = mesh(dedicated, spot, spot, spot);
    expect(wanted(cluster)).toBe("a");
    expect(wanted(cluster, [1, 2, 4])).toBe("abd");
  });

  it("are at most 15: first the voters, then nodes from as many failure domains as possible", () => {
    const racks = Array.from({ length: 20 }, (_, nth) => ({ failureDomain: nth < 17 ? "x" : `rack-${nth}` }));
    expect(wanted(mesh(...racks), [2, 17])).toBe("abcdefghijkqrst");
  });

  it("stay the same while other nodes would be no better", () => {
    const cluster = mesh(...Array.from({ length: 20 }, () => dedicated));
    const members = named("fghijklmnopqrst");
    cluster.must({ kind: "changeWitnesses", at: 1, generation: 1, members });
    const reliedOnBy = [...cluster.state.nodes.values()].map(({ session }) => session);
    cluster.must({ kind: "retireWitnesses", at: 1, generation: 1, reliedOnBy });
    expect(wanted(cluster, [6])).toBe("fghijklmnopqrst");
    expect(wanted(cluster, [1])).toBe("afghijklmnopqrs");
  });

  it("include a lost one for as long as the mesh waits for a lost voter", () => {
    const cluster = mesh(dedicated, dedicated, dedicated);
    cluster.must({ kind: "changeWitnesses", at: 1, generation: 1, members: named("abc") });
    const reliedOnBy = [...cluster.state.nodes.values()].map(({ session }) => session);
    cluster.must({ kind: "retireWitnesses", at: 1, generation: 1, reliedOnBy });
    cluster.expire("c");
    expect(wanted(cluster)).toBe("abc");
    expect(wanted(cluster, [1], cluster.now + 300_000)).toBe("ab");
  });
});
