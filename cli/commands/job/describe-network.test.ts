import { describe, expect, it } from "vitest";
import type { Attempt } from "../../client/client.ts";
import { attempt, job } from "../../client/test-mesh.fixture.ts";
import { describeJob } from "./describe-job.ts";
import { describeNetwork } from "./describe-network.ts";

function attemptOn(networks: Attempt["networks"]): Attempt {
  const [part] = attempt().parts;
  const parts = ["n1", "n2"].map((node, index) => {
    return { ...part!, node, interface: `ib${index}`, address: `10.1.0.${index + 1}`, rdma: "all" };
  });
  return attempt({ networks, parts });
}

const used = { name: "10.1.0.0/24", speedMbps: 100_000, reason: "", cuts: [] };
const cut = {
  name: "10.0.0.0/24",
  speedMbps: 0,
  reason: "n1 does not reach n2 (no answer)",
  cuts: [{ from: "n1", to: "n2" }],
};

describe("the network of a job", () => {
  it("is shown with the reasons against the other networks", () => {
    expect(describeNetwork(job({ attempts: [attemptOn([used, cut])] }))).toMatchInlineSnapshot(`
      "NETWORK      SPEED       USED  WHY
      10.1.0.0/24  100 Gbit/s  yes   the fastest that connects all nodes
      10.0.0.0/24  -           no    n1 does not reach n2 (no answer)

      NODE  INTERFACE  ADDRESS   RDMA
      n1    ib0        10.1.0.1  all
      n2    ib1        10.1.0.2  all

      Some nodes cannot reach each other over 10.0.0.0/24:
      FROM  TO n1  TO n2
      n1    -      no
      n2    -      -
      "
    `);
  });

  it("is shown with the files that say how a node's GPUs and adapters are linked", () => {
    const on = attemptOn([used]);
    const parts = on.parts.map((part) => ({ ...part, topologyFile: "/opt/topo.xml" }));
    expect(describeNetwork(job({ attempts: [{ ...on, parts }] }))).toContain(
      "n1    ib0        10.1.0.1  all   /opt/topo.xml\n",
    );
  });

  it("does not exist for a job with one node", () => {
    expect(describeNetwork(job({ attempts: [attempt()] }))).toBe(
      "The job has one node, and needs no network.\n",
    );
    expect(describeNetwork(job({ attempts: [attemptOn([])] }))).toContain(
      "through the nodes' mesh addresses",
    );
  });

  it("is missing on the first lines if no network connects all nodes", () => {
    const text = describeJob(job({ attempts: [attemptOn([cut])] }));
    expect(text.split("\n").slice(2, 6)).toMatchInlineSnapshot(`
      [
        "Some nodes cannot reach each other over 10.0.0.0/24:",
        "FROM  TO n1  TO n2",
        "n1    -      no",
        "n2    -      -",
      ]
    `);
    expect(describeJob(job({ attempts: [attemptOn([used, cut])] }))).not.toContain("10.0.0.0/24");
  });
});

it("job show warns of RDMA that the job cannot use", () => {
  const unused = { ...used, name: "InfiniBand", reason: "n2 has no active port" };
  const shown = describeJob(job({ attempts: [attemptOn([used, cut, unused])] }));
  expect(shown.match(/^Warning.*/gm)).toEqual(["Warning: it cannot use InfiniBand: n2 has no active port"]);
});

it("job show warns if NCCL takes addresses that do not connect", () => {
  const taken = { ...cut, name: "the addresses that NCCL takes", cuts: [] };
  expect(describeJob(job({ attempts: [attemptOn([used, taken])] }))).toContain(
    "Warning: it cannot use the addresses that NCCL takes: n1 does not reach n2",
  );
});
