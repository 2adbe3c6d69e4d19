import { randomUUID } from "node:crypto";
import { chmodSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { declarationOf, type CallName } from "../../../proto/api-calls.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { ALL_CALLS, openCaller, readOverHttps, type Caller } from "./caller.ts";
import { addUser, contextOf, jobAccessSuite, typeAs } from "./job-access-suite.ts";

let mesh: TestMesh;
beforeAll(async () => {
  const pool = (number: number): string => (number === 1 ? "default" : "canary-pool");
  mesh = await TestMesh.start({ daemons: 2, slots: 2, pool, beforeStart: makeInstalledLike });
  chmodSync(mesh.dir, 0o711);
});
afterAll(() => mesh?.stop());

describe("without containers", () => {
  const server = (port: number): string =>
    `net.createServer((s) => s.end("hello\\n")).listen(${port}, "127.0.0.1")`;
  jobAccessSuite(
    () => mesh,
    [],
    (port) => `gpumesh-node -e '${server(port)}'`,
  );
});

describe("names from another workspace", () => {
  const CALLS = ALL_CALLS.filter((name) => declarationOf(name).scope !== "mesh");
  const READS = CALLS.filter((name) => declarationOf(name).role === "reader");
  const job = { name: "mine", slotsPerNode: 1, command: "sleep 600" };
  const jobs: number[] = [];
  let owner: Caller;
  let vera: Caller;

  // The other workspace preempts one job of Vera's, and its reservation moves a second one off the node.
  beforeAll(async () => {
    const { client } = mesh;
    const workspace = "canary-space";
    await Promise.all([addUser(mesh, "vera", "vision", "owner"), addUser(mesh, "canary-user", workspace)]);
    owner = await openOwnerOf(mesh.contextDir, "script", {});
    vera = await openOwnerOf(contextOf(mesh, "vera"), "vera-script", { workspace: "vision" });
    const other = await openOwnerOf(contextOf(mesh, "canary-user"), "canary-token", { workspace });
    const submit = async (caller: Caller, more: object): Promise<void> => {
      const reply = await caller.call("SubmitJob", jobRequest(more));
      expect(reply).toContain('"faults":[]');
      const { jobId } = JSON.parse(reply) as { jobId: number };
      await mesh.inState(jobId, "running");
      jobs.push(jobId);
    };
    const program = "#!/bin/sh\n";
    await client.setProvider("none", { create: program, delete: program, list: program });
    await client.createPool("canary-pool", {
      cpus: 1,
      memoryMib: 1_024,
      dedicatedLeast: 1,
      dedicatedMost: 1,
      workspace,
    });
    await client.setSecret("canary-secret", "value", { workspace });
    await typeAs(mesh, "canary-user", "data", "put", "canary-data", ".");
    await Promise.all([
      submit(vera, { schedulingPriority: "low" }),
      submit(vera, { schedulingPriority: "low" }),
    ]);
    await submit(other, { name: "canary-job", schedulingPriority: "high" });
    const sweep = {
      name: "canary-sweep",
      parameters: { X: { values: [1] } },
      job: { ...job, name: undefined },
    };
    const forWhom = ["canary-user", `workspace:${workspace}`];
    const answers = [
      await owner.call("SetQuota", { user: "canary-user", pool: "default", jobs: 1 }),
      await owner.call("SetQuota", { workspace, pool: "canary-pool", jobs: 9 }),
      await other.call("CreateSweep", { sweepFile: JSON.stringify(sweep) }),
      await owner.call("ReserveNodes", {
        nodes: ["n1"],
        forWhom,
        untilMs: Date.now() + 3_600_000,
        reason: "canary-paper",
      }),
    ];
    expect(answers.filter((answer) => /^Error|"allowed"/.test(answer))).toEqual([]);
    for (const id of jobs.slice(0, 2)) await mesh.inState(id, "queued");
    for (const name of ["vision", workspace]) {
      const path = `/subscriptions/x/resourceGroups/x/providers/Microsoft.BatchAI/workspaces/${name}`;
      await owner.https("PUT", path, { location: "here" });
      await owner.https("PUT", `${path}/experiments/default`);
    }
    return () => [owner, vera, other].forEach((caller) => caller.close());
  });

  function jobRequest(more: object): object {
    return { jobFile: JSON.stringify({ ...job, ...more }) };
  }

  /** Each call gets each request, and ignores the fields that it does not have. Wrong names provoke suggestions. */
  async function askAll(caller: Caller, calls: readonly CallName[]): Promise<readonly string[]> {
    const wrong = jobRequest({
      pool: "typo",
      data: [{ name: "typo" }],
      secrets: { KEY: { secret: "typo" } },
    });
    const requests = [
      { ...jobRequest({}), by: ["user", "workspace", "pool"] },
      { ...wrong, jobs: [{ ...wrong, requestId: randomUUID() }], name: "typo", pool: "typo", node: "typo" },
      // The sweep has the number after the last job.
      ...[...jobs, Math.max(...jobs) + 1].map((id) => ({
        ...jobRequest({ inputsFrom: [String(id)] }),
        jobId: id,
        jobIds: [id],
        sweepId: id,
        open: { jobId: id },
      })),
    ];
    const params = { workspace: "vision", experiment: "default", job: `mine-${jobs[0]}` };
    const answers = [...(await readOverHttps(caller, params))];
    for (const name of calls)
      for (const one of requests) answers.push(`${name}: ${await caller.call(name, one)}`);
    return answers;
  }

  it("are all shown to a role for the whole mesh", async () => {
    const seen = (await askAll(owner, READS)).join();
    for (const kind of ["space", "user", "job", "sweep", "pool", "secret", "data", "paper"])
      expect(seen.includes(`canary-${kind}`), kind).toBe(true);
  });

  it("are shown in part while user isolation is off", async () => {
    await owner.call("ConfigureMesh", { userIsolation: false });
    const nodes = await vera.call("ListNodes", {});
    await owner.call("ConfigureMesh", { userIsolation: true });
    expect(nodes).toContain("canary-job");
  });

  it("are in no answer to a workspace's user", async () => {
    // Reads go first, because the other calls end the jobs.
    const answers = await askAll(vera, [...new Set([...READS, ...CALLS])]);
    expect(answers.filter((answer) => /canary|\bn2\b/.test(answer))).toEqual([]);
    for (const expected of [
      "takes its place",
      "for another workspace",
      'user="vera"',
      `jobs/mine-${jobs[0]}`,
    ])
      expect(answers.join().includes(expected), expected).toBe(true);
  });
});

async function openOwnerOf(
  context: string,
  tokenName: string,
  scope: { readonly workspace?: string },
): Promise<Caller> {
  return openCaller(mesh, context, await mesh.client.createApiToken(tokenName, { role: "owner", ...scope }));
}
