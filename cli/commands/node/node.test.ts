import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { DrainNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/DrainNodesRequest.ts";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import { failure, gpu, node } from "../../client/test-mesh.fixture.ts";
import { nodeTable } from "./node.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

const NOON = 1_777_636_800_000;
const share = {
  jobId: 3,
  name: "train",
  state: "running",
  attempt: 2,
  startedAtMs: NOON,
  gpus: 1,
  gpuPart: "",
  slots: 4,
  memoryMib: 1_536,
  untilMs: 0,
};
const drain = { sinceMs: NOON, by: "ada", reason: "new fan", deadlineMs: 0, waitingJobs: [] };

it("gpumesh node list has the daemon's words for a state on a terminal, and the state itself in a pipe", async () => {
  const nodes = [
    node({ state: "idle", displayState: "reserved", displayReason: "reserved for bob" }),
    node({ name: "b", state: "draining", reason: "drained by ada" }),
  ];
  await bench.serve({ ListNodes: (_, reply) => reply(null, { nodes }) });
  expect((await gpumesh("node", "list")).stdout).toMatch(/^a +idle /m);
  expect((await gpumesh("node", "show", "a")).stdout).toMatch(/^node a is idle/);
  expect(nodeTable(nodes, 200)).toMatch(/^a +reserved .* reserved for bob\nb +draining .* drained by ada\n/m);
});

describe("gpumesh node show", () => {
  it("prints the node's state, the reason, its jobs, how long they hold it, and the next command", async () => {
    const drained = node({
      state: "draining",
      reason: "drained by ada: new fan",
      sinceMs: NOON,
      silentMs: 2_100,
      drain: { ...drain, deadlineMs: NOON + 3_600_000 },
      jobs: [3],
      shares: [share],
      labels: ["disk=nvme", "zone=a"],
      volumes: [
        { kind: "s3", missing: "apt-get install rclone fuse3" },
        { kind: "smb", missing: "apt-get install rclone fuse3" },
        { kind: "nfs", missing: "" },
        { kind: "folder", missing: "" },
      ],
      lockableMemoryKib: 8_192,
      rdmaPorts: [{ name: "mlx5_0:1", kind: "InfiniBand", rateGbps: 400, up: true }],
      cleared: { atMs: NOON, by: "ada", reason: "new riser" },
      gpus: [gpu({ jobIds: [3] }), gpu({ index: 1, healthy: false, sickSinceMs: NOON, reasons: ["Xid 79"] })],
    });
    await bench.serve({ ListNodes: (_, reply) => reply(null, { nodes: [drained] }) });
    const { stdout } = await gpumesh("node", "show", "a");
    expect(stdout).toMatch(/^node a is draining since 2026-05-01T12:00:00Z: drained by ada: new fan\n/);
    expect(stdout).toMatch(/^memory +1\.5\/62 GiB used$/m);
    expect(stdout).toMatch(/^lockable memory +8192 KiB for each process$/m);
    expect(stdout).toMatch(/^mlx5_0:1 +InfiniBand +400 Gbit\/s +up$/m);
    expect(stdout).toMatch(/^labels +disk=nvme, zone=a$/m);
    expect(stdout).toMatch(/^volumes +nfs, folder; for s3, smb: apt-get install rclone fuse3$/m);
    expect(stdout).toMatch(/^cleared +2026-05-01T12:00:00Z by ada: new riser$/m);
    expect(stdout).toMatch(/^last renewal +2s ago$/m);
    expect(stdout).toMatch(/^drained +since 2026-05-01T12:00:00Z by ada: new fan$/m);
    expect(stdout).toMatch(
      /^3 +train +running +2 +1 +4 +1\.5 GiB +2026-05-01T12:00:00Z +2026-05-01T13:00:00Z, then elsewhere$/m,
    );
    expect(stdout).toMatch(/^1 +H100 +- +- +unhealthy since 2026-05-01T12:00:00Z: Xid 79 +GPU-1$/m);
    expect(stdout).toMatch(/\nNext: gpumesh node drain a --move {3}to start its jobs elsewhere now\n$/);
  });

  it("says when a job's time limit ends it", async () => {
    const busy = node({ state: "busy", shares: [{ ...share, untilMs: NOON + 60_000 }] });
    await bench.serve({ ListNodes: (_, reply) => reply(null, { nodes: [busy] }) });
    expect((await gpumesh("node", "show", "a")).stdout).toMatch(/ 2026-05-01T12:01:00Z at the latest\n/);
  });

  it.each([
    [node({ state: "draining", drain }), "gpumesh node resume a"],
    [node({ state: "lost", silentMs: -1 }), "gpumeshd run"],
    [node({ state: "lost", silentMs: -1, shares: [share] }), "gpumesh node confirm-dead a"],
    [node({ state: "busy", shares: [share] }), "gpumesh job show 3"],
    [node({ state: "unhealthy" }), "gpumesh node drain a --reason TEXT"],
  ])("has a next command for every state: $state", async (shown, command) => {
    await bench.serve({ ListNodes: (_, reply) => reply(null, { nodes: [shown] }) });
    expect((await gpumesh("node", "show", "a")).stdout).toContain(`Next: ${command} `);
  });
});

describe("gpumesh node drain and resume", () => {
  it("names a job that was to return to the node", async () => {
    const nodes = [node({ drain: { ...drain, waitingJobs: [7] } })];
    await bench.serve({ DrainNodes: (_, reply) => reply(null, { nodes }) });
    expect((await gpumesh("node", "drain", "a")).stdout).toContain(
      "nothing runs there; job 7 was to start there",
    );
  });

  it.each([
    [[], 0, "job 3 finishes there"],
    [["--move"], 1, "job 3 is stopped there"],
    [
      ["--deadline", "2h"],
      7_200_000,
      "job 3 may finish there until 2026-05-01T14:00:00Z, and then is stopped",
    ],
  ])(
    "sends several nodes with one call, and says what happens to their jobs: %j",
    async (flags, after, future) => {
      const requests: DrainNodesRequest__Output[] = [];
      await bench.serve({
        DrainNodes: ({ request }, reply) => {
          requests.push(request);
          const { deadlineAfterMs: ms } = request;
          const drained = { drain: { ...drain, deadlineMs: ms === 0 ? 0 : NOON + ms } };
          reply(null, { nodes: [node({ ...drained, jobs: [3] }), node({ ...drained, name: "b" })] });
        },
      });
      const ran = await gpumesh("node", "drain", "a", "b", "--reason", "new fan", ...flags);
      expect(requests).toMatchObject([{ nodes: ["a", "b"], reason: "new fan", deadlineAfterMs: after }]);
      expect(ran).toMatchObject({
        exitCode: 0,
        stdout:
          `a accepts no new jobs; ${future}\nb accepts no new jobs; nothing runs there\n` +
          "To end the drain: gpumesh node resume a b\n",
      });
    },
  );

  it("lets nodes take jobs again", async () => {
    await bench.serve({
      ResumeNodes: ({ request }, reply) =>
        reply(null, { nodes: request.nodes.map((name) => node({ name })) }),
    });
    expect((await gpumesh("node", "resume", "a", "b")).stdout).toBe(
      "a accepts jobs again, and is idle\nb accepts jobs again, and is idle\n",
    );
  });

  it("clears nodes, and requires a reason", async () => {
    const reasons: string[] = [];
    await bench.serve({
      ClearNodes: ({ request }, reply) => {
        reasons.push(request.reason);
        reply(null, { nodes: request.nodes.map((name) => node({ name })) });
      },
    });
    expect(await gpumesh("node", "clear", "a")).toMatchObject({ exitCode: 2 });
    expect((await gpumesh("node", "clear", "a", "b", "--reason", "new riser")).stdout).toBe(
      "a is cleared, and idle\nb is cleared, and idle\n",
    );
    expect(reasons).toEqual(["new riser"]);
  });

  it("prints the mesh's message for an unknown node", async () => {
    await bench.serve({
      DrainNodes: (_, reply) => reply(failure(status.NOT_FOUND, "there is no node aa; did you mean a?")),
    });
    expect(await gpumesh("node", "drain", "aa")).toMatchObject({
      exitCode: 1,
      stderr: "gpumesh: there is no node aa; did you mean a?\n",
    });
  });

  it.each([[["--move", "--deadline", "2h"]], [["--deadline", "soon"]], [["--deadline", "0s"]]])(
    "exits with 2 for %j",
    async (flags) => {
      expect(await gpumesh("node", "drain", "a", ...flags)).toMatchObject({ exitCode: 2, stdout: "" });
    },
  );
});

it.each([
  [{}, /uninstall --purge\n$/],
  [{ pool: "cloud" }, /name\.\nPool cloud deletes its own machines.*\n$/],
])("gpumesh node remove advises an uninstall only for a machine of no pool: %j", async (origin, advice) => {
  const replies = [{ doing: "copying", ...origin }, { done: true }];
  await bench.serve({ RemoveNode: (_, reply) => reply(null, replies.shift()) });
  expect((await gpumesh("node", "remove", "n1")).stdout).toMatch(advice);
});
