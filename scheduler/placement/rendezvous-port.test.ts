import { describe, expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { firstObjection } from "./filters.ts";
import {
  RENDEZVOUS_PORTS_MAX,
  freeCapacityOf,
  type FreeCapacity,
} from "../../state/planning/free-capacity.ts";
import { rendezvousPort } from "./rendezvous-port.ts";

function headWith(...ports: number[]): { cluster: TestCluster; head: FreeCapacity } {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const none = { attempt: 1, points: 0, gpus: [], part: null, slots: 0, memoryMiB: 0, wholeNode: false };
  const holders = ports.map((port, i) => ({ ...none, job: jobId(i + 1), rendezvousPort: port }));
  return { cluster, head: freeCapacityOf(cluster.node("dev1"), holders) };
}

describe("rendezvousPort", () => {
  it("begins its search at the attempt's own place in the range", () => {
    const { head } = headWith();
    expect(rendezvousPort(head, jobId(1), 1)).toBe(29_408);
    expect(rendezvousPort(head, jobId(85), 4)).toBe(29_999);
    expect(rendezvousPort(head, jobId(85), 5)).toBe(29_400);
  });

  it("skips ports in use, and goes on at the start of the range", () => {
    const { head } = headWith(29_999, 29_400);
    expect(rendezvousPort(head, jobId(85), 4)).toBe(29_401);
  });

  it("cannot run out of ports, because a filter refuses a node whose ports are all used", () => {
    const all = Array.from({ length: RENDEZVOUS_PORTS_MAX }, (_, i) => 29_400 + i);
    const { cluster, head } = headWith(...all);
    const job = cluster.job(cluster.submit());
    const filter = firstObjection(head.traits, job);
    expect(filter?.explain(head, job, cluster.state)).toBe(
      "all 600 rendezvous ports on this node are in use by other jobs",
    );
    expect(() => rendezvousPort(head, jobId(1), 1)).toThrow("no rendezvous port left");
  });
});
