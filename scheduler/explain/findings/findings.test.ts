import { expect, it } from "vitest";
import type { NodeFacts } from "../../../model/node/node.ts";
import { Draft } from "../../placement/draft.ts";
import { findPlacement } from "../../placement/gang.ts";
import { TestCluster, testExit } from "../../../state/testing/cluster.fixture.ts";
import { Visibility } from "../../../state/visibility.ts";
import { outcomeFindings } from "./outcomes.ts";
import { riskFindings } from "./risks.ts";

const HOUR_MS = 3_600_000;

function makeMesh(nodes: Record<string, Partial<NodeFacts>>) {
  const cluster = new TestCluster();
  for (const [name, more] of Object.entries(nodes)) {
    cluster.register(name);
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: { ...(cluster.node(name).facts as NodeFacts), ...more },
    });
  }
  const findings = () => {
    const mesh = {
      view: cluster.state,
      visibility: Visibility.forUser(cluster.state, { role: "owner" }),
      now: cluster.now,
    };
    return [...outcomeFindings(mesh, []), ...riskFindings(mesh, ["a"])]
      .map(({ grade, what }) => `${grade}: ${what}`)
      .join("\n");
  };
  const start = (nodeCount = 1) => {
    const job = cluster.submit({ nodeCount });
    const placement = findPlacement(new Draft(cluster.state), cluster.job(job));
    const names = placement.kind === "placed" ? placement.parts.map(({ node }) => node) : [];
    cluster.run(job, ...names);
    return { job, names };
  };
  return { cluster, findings, start };
}

it("counts restarts by node and cause, for a day", () => {
  const { cluster, findings, start } = makeMesh({ a: {} });
  for (const boot of [2, 3, 4]) {
    start();
    cluster.register("a", { bootId: `boot-${boot}` });
  }
  expect(findings()).toMatch(/^warning: in the last 24 h, jobs on a had 3 restarts .*rebooted/m);
  cluster.skip(25 * HOUR_MS);
  expect(findings()).not.toContain("restart");
});

it("avoids a node on which jobs keep failing, and warns once they succeed elsewhere", () => {
  const { cluster, findings, start } = makeMesh({ a: {}, b: {} });
  const run = () => {
    const {
      job,
      names: [node = ""],
    } = start();
    cluster.skip(1_000);
    const exits = [testExit(node === "a" ? 1 : 0)];
    for (const kind of ["exited", "stopped"] as const)
      cluster.must(cluster.report(job, node, { kind, exits }));
    return node;
  };
  expect([run(), run(), run()]).toEqual(["a", "a", "a"]);
  expect(findings()).toContain("note: the last 3 jobs on a failed;");
  expect(run()).toBe("b");
  expect(findings()).toContain("warning: the last 3 jobs on a failed, while jobs succeeded on other nodes");
});

it.each([
  [2, "a c", false],
  [3, "b d e", false],
  [5, "a b c d e", true],
])("a gang of %i runs on %s, and is warned: %s", (size, names, isWarned) => {
  const { findings, start } = makeMesh({ a: {}, b: { site: 2 }, c: {}, d: { site: 2 }, e: { site: 2 } });
  expect(start(size).names.join(" ")).toBe(names);
  expect(findings().includes("spans sites")).toBe(isWarned);
});

it("names work without a checkpoint, absent backups and the cost of losses", () => {
  const { cluster, findings } = makeMesh({ a: {}, b: { spot: true } });
  cluster.run(cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true } }), "b");
  cluster.skip(3 * HOUR_MS);
  expect(findings()).toMatch(
    /^warning: job 1 .* has no checkpoint after 3 h: no complete checkpoint in out yet/m,
  );
  expect(findings()).toContain("no backups are scheduled");
  expect(findings()).toMatch(
    /losing a would stop the mesh.*losing all spot nodes would cost up to 3 h of work in 1 job/,
  );
});

it.each<[string, boolean, "image"?]>([
  ["image a:lastest was not found in its registry", false, "image"],
  ["the image's entry point did not run its arguments", false, "image"],
  ["python9: not found, PATH is /bin", false],
  ["volumes.d uses $b, which is not set", false],
  ["mpirun: not found, PATH is /bin", true],
  ["image a cannot be stored on this node", true],
])("counts %s against the node: %s", (reason, counts, blame?) => {
  const { cluster, findings } = makeMesh({ a: {} });
  const job = cluster.submit();
  cluster.place(job, "a");
  cluster.refuse(job, "a", reason, blame);
  expect(findings().includes("failed start")).toBe(counts);
});
