import { describe, expect, it } from "vitest";
import { plan, secrets } from "./cycle.fixture.ts";
import { cycle, nextDue } from "./cycle.ts";
import { explainWait } from "./explain/wait.ts";
import type { Command } from "../model/command.ts";
import type { JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const whole = { shape: { kind: "wholeNode", gpusAtLeast: 1 } } as const;
const HOUR = 3_600_000;

/** Carries out all commands that are due now, and returns what became of the jobs. */
function settle(cluster: TestCluster): readonly string[] {
  const told: string[] = [];
  for (let commands = plan(cluster); commands.length > 0; commands = plan(cluster)) {
    for (const command of commands) {
      cluster.must(command);
      if ("job" in command) told.push(`${command.kind} ${command.job}${nodesOf(command)}`);
    }
  }
  return told;
}

function nodesOf(command: Command): string {
  return command.kind === "placeGang" ? ` on ${command.parts.map(({ node }) => node).join()}` : "";
}

function clusterOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

function submitBy(cluster: TestCluster, user: string, spec: Partial<JobSpec> = whole): JobId {
  return cluster.submit(spec, undefined, user);
}

describe("a reserved node", () => {
  it("takes jobs of its users at once, even if earlier jobs of others ask for the same", () => {
    const cluster = clusterOf("dev1", "dev2");
    cluster.reserve(["dev2"], ["alice", "workspace:vision"], { forMs: HOUR });
    const bobs = [submitBy(cluster, "bob"), submitBy(cluster, "bob")];
    const alices = submitBy(cluster, "alice");
    expect(settle(cluster)).toEqual([`placeGang ${bobs[0]} on dev1`, `placeGang ${alices} on dev2`]);
    const until = cluster.node("dev2").reservation?.until ?? 0;
    expect(explainWait(cluster.state, bobs[1]!, cluster.now)).toMatchObject({
      nodes: expect.arrayContaining([
        {
          node: "dev2",
          fits: false,
          reason: `is reserved until ${new Date(until).toISOString().slice(0, 19)}Z for alice, another workspace`,
        },
      ]) as unknown,
    });
  });

  it("is the first choice for its users, so that others have the rest", () => {
    const cluster = clusterOf("dev1", "dev2");
    cluster.reserve(["dev2"], ["workspace:vision"], { forMs: HOUR });
    const job = submitBy(cluster, "bob", { workspace: "vision" });
    expect(settle(cluster)).toEqual([`placeGang ${job} on dev2`]);
  });

  it("is open to all before its time; jobs that are there then are moved, and may come back after it", () => {
    const cluster = clusterOf("dev1");
    cluster.reserve(["dev1"], ["alice"], { fromMs: HOUR, forMs: HOUR });
    const { from = 0, until = 0 } = cluster.node("dev1").reservation ?? {};
    const bobs = submitBy(cluster, "bob");
    expect(settle(cluster)).toEqual([`placeGang ${bobs} on dev1`]);
    cluster.prepare(bobs);
    cluster.start(bobs);
    expect(cycle(cluster.state, from - 1, secrets())).toEqual([]);
    expect(nextDue(cluster.state, from - 1)).toBe(from);

    cluster.skip(from - cluster.now);
    const alices = submitBy(cluster, "alice");
    expect(settle(cluster)).toEqual([`moveGang ${bobs}`]);
    cluster.stop(bobs);
    expect(cluster.job(bobs)).toMatchObject({ failures: 0, interruptions: 0, state: { kind: "queued" } });
    expect(settle(cluster)).toEqual([`placeGang ${alices} on dev1`]);
    cluster.prepare(alices);
    cluster.start(alices);
    cluster.exit(alices, "dev1");
    cluster.stop(alices);
    expect(settle(cluster)).toEqual([]);
    expect(nextDue(cluster.state, cluster.now)).toBe(until);

    cluster.skip(until - cluster.now);
    expect(settle(cluster)).toEqual([`placeGang ${bobs} on dev1`]);
    expect(cluster.node("dev1")).not.toHaveProperty("reservation");
  });
});
