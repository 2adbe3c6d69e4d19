import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TestBench } from "../cli.fixture.ts";
import { failure } from "../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh status says how to get a context if there is none", async () => {
  const ran = await bench.run(["status"]);
  expect(ran).toMatchObject({ exitCode: 1, stdout: "" });
  expect(ran.stderr).toContain(
    `${bench.folder} holds no context (a mesh's addresses and your credentials). `,
  );
  expect(ran.stderr).toContain('"gpumesh init"');
});

it("gpumesh status soon says that no daemon runs, and how to start one", async () => {
  const address = await bench.serve({});
  await bench.stopServer();
  const ran = await bench.run(["status"]);
  expect(ran).toMatchObject({ exitCode: 3, stdout: "" });
  // A command that keeps trying says so after 3 s.
  expect(ran.stderr).toMatch(/^gpumesh: mesh \S+ could not be reached for \d\.\d s:\n/);
  expect(ran.stderr).toContain(
    `${address}: nothing listens there (connection refused)\nIf a daemon is down, start it`,
  );
  expect(ran.stderr).toContain("gpumeshd run --data");
});

it("gpumesh status does not wait long for a mesh that has no leader", async () => {
  const noLeader = failure(status.UNAVAILABLE, "no leader is known");
  await bench.serve({ GetMesh: (_, reply) => reply(noLeader), ListNodes: (_, reply) => reply(noLeader) });
  const run = bench.start(["status"]);
  await vi.waitFor(() => expect(run.stderr()).toMatch(/ up to \d s more/));
  await bench.stopServer();
  expect(await run.exitCode).toBe(3);
});

it("gpumesh status names who holds GPUs that do nothing", async () => {
  const idle = { jobId: 12, name: "train", user: "alice", pool: "h100", gpus: 8, sinceMs: 1_777_604_645_000 };
  await bench.serve({
    GetMesh: (_, reply) => reply(null, { idleJobs: [idle] }),
    ListNodes: (_, reply) => reply(null, {}),
  });
  expect((await bench.run(["status"])).stdout).toMatch(
    /^idle GPUs +8 held by job 12 \(train\) of alice, idle since 2026-05-01T03:04:05Z$/m,
  );
});
