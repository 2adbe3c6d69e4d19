import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import type { ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import { TestBench } from "../cli.fixture.ts";
import { connectMesh } from "./client.ts";
import { node } from "./test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

/** Serves a mesh of that version. Returns the names of the calls that reach it. */
async function serveVersion(version: string, others: Partial<ApiHandlers> = {}): Promise<readonly string[]> {
  const calls: string[] = [];
  const noted = <Reply>(name: string, reply: Reply): Reply => {
    calls.push(name);
    return reply;
  };
  await bench.serve({
    GetMesh: (_, reply) => reply(null, noted("GetMesh", { version })),
    ListNodes: (_, reply) => reply(null, { nodes: [node({ version })] }),
    ListPools: (_, reply) => reply(null, { pools: [{ name: "default", expandsSecrets: true }] }),
    ListJobs: (_, reply) => reply(null, noted("ListJobs", {})),
    SubmitJob: (_, reply) => reply(null, noted("SubmitJob", { jobId: 7 })),
    ...others,
  });
  return calls;
}

it.each([
  ["0.8.0", "run --detach --no-upload ls"],
  ["0.1.0", "job list --user me"],
  ["0.4.0", "job files 7 --checkpoint"],
  ["0.7.0", "job rerun 7 --env A=1"],
])("a mesh of %s gets nothing of `%s`, and the user learns how to upgrade it", async (version, line) => {
  const calls = await serveVersion(version);
  const { exitCode, stderr } = await bench.run(line.split(" "));
  expect(stderr).toBe(
    `gpumesh: the mesh runs gpumesh ${version}, and this client needs 0.9.0 or later. For the steps to upgrade the mesh: gpumesh mesh upgrade gpumesh-VERSION-linux-x64.tar.gz\n`,
  );
  expect([exitCode, new Set(calls)]).toEqual([1, new Set(["GetMesh"])]);
});

it("a leader of 0.9.0 gets no job while its mesh still has an older format", async () => {
  const calls = await serveVersion("0.9.0", {
    ListPools: (_, reply) => reply(null, { pools: [{ name: "default", expandsSecrets: false }] }),
  });
  const { exitCode, stderr } = await bench.run(["run", "--detach", "--no-upload", "ls"]);
  expect(stderr).toContain("the upgrade of the mesh to 0.9.0 is not finished");
  expect([exitCode, new Set(calls)]).toEqual([1, new Set(["GetMesh"])]);
});

it.each(["status", "node list"])("`%s` shows a mesh that is too old", async (line) => {
  await serveVersion("0.7.0");
  expect(await bench.run(line.split(" "))).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining("0.7.0"),
  });
});

it("`mesh upgrade` prints the steps for a mesh that is too old", async () => {
  await serveVersion("0.7.0");
  const archive = join(bench.folder, "gpumesh-0.10.0-linux-x64.tar.gz");
  writeFileSync(archive, "");
  expect((await bench.run(["mesh", "upgrade", archive])).stderr).toContain(
    "Stop the daemon on every machine",
  );
});

it("takes a backup of a mesh that is too old", async () => {
  await serveVersion("0.7.0", {
    TakeBackup: (call) => {
      call.write({ data: Buffer.from("state"), last: true });
      call.end();
    },
  });
  const mesh = await connectMesh({ context: bench.folder });
  onTestFinished(() => mesh.close());
  expect(Buffer.from(await mesh.backup("a long passphrase")).toString()).toBe("state");
});

it.each(["0.9.0", "0.10.0-dev", "0.11.0"])("a mesh of %s is asked for its version once", async (version) => {
  const calls = await serveVersion(version);
  const mesh = await connectMesh({ context: bench.folder });
  onTestFinished(() => mesh.close());
  await Promise.all([mesh.jobs(), mesh.jobs()]);
  await mesh.submit("command: ls");
  expect(calls).toEqual(["GetMesh", "ListJobs", "ListJobs", "SubmitJob"]);
});
