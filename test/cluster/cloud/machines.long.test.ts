import { execFile } from "node:child_process";
import { globSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh, type Mesh } from "../../../cli/client/client.ts";
import { LocalProvider } from "../../../daemon/cloud/providers/local-provider.ts";
import { itKeepsTheProviderContract } from "../../../daemon/cloud/providers/testing/provider-contract.ts";
import { daemonOf } from "../../../daemon/setup/lock.ts";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { cliProgram, daemonProgram } from "../../../package/programs.fixture.ts";

const WAIT_MS_MAX = 120_000;

describe("a development mesh", () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  const machines = join(dir, "machines");
  const run = promisify(execFile);
  const program = (name: string, ...words: readonly string[]): Promise<{ readonly stdout: string }> =>
    run(process.execPath, [name, ...words], {
      env: { ...process.env, GPUMESH_CONTEXT: join(dir, "context") },
    });
  const gpumesh = async (...words: readonly string[]): Promise<string> =>
    (await program(cliProgram, ...words)).stdout;
  const running = (): readonly string[] =>
    (existsSync(machines) ? readdirSync(machines) : []).filter(
      (name) => daemonOf(new DataFolder(join(machines, name))) !== null,
    );
  let mesh: Mesh;

  beforeAll(async () => {
    await program(daemonProgram, "up", "--dev", "1", "--slots", "1", "--data", dir);
    mesh = await connectMesh({ context: join(dir, "context") });
  });
  afterAll(async () => {
    await program(daemonProgram, "up", "--stop", "--data", dir);
    const left = running();
    rmSync(dir, { recursive: true, force: true, maxRetries: 10 });
    expect(left).toEqual([]);
  });

  it("makes machines for three gangs that no node could run, and moves their files before it deletes them", async () => {
    const shape = ["--dedicated", "0-3", "--cpus", "2", "--memory", "2GiB"];
    await gpumesh("pool", "create", "cloud", ...shape, "--idle", "3s");
    const jobs: number[] = [];
    const command = {
      customToolkitSettings: { commandLine: "echo trained | tee score; chmod 750 score; sleep 1" },
    };
    const onEveryNode = {
      launch: { everyNode: { commandLine: "echo begun; echo saved; truncate -s 50MB model.pt" } },
    };
    const file = join(dir, "job.json");
    writeFileSync(file, JSON.stringify({ pool: "cloud", nodeCount: 3, ...command }));
    expect(await gpumesh("pool", "plan", "cloud", "-f", file)).toContain("and would have 3");
    for (const nodeCount of [2, 1, 3]) {
      const job = { pool: "cloud", nodeCount, shared: false, ...(nodeCount === 2 ? onEveryNode : command) };
      const submitted = await mesh.submit(JSON.stringify(job));
      if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
      jobs.push(submitted.jobId);
    }
    await untilOrThrow(
      async () => (await mesh.job(jobs[0] ?? 0)).reason.includes("machines are on their way"),
      WAIT_MS_MAX,
      () => "the job to say that machines come",
    );
    for (const job of jobs) {
      const ended = await mesh.wait(job, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
      expect(ended.state, ended.reason).toBe("succeeded");
    }
    await untilOrThrow(
      async () => (await mesh.nodes()).length === 1 && running().length === 0,
      WAIT_MS_MAX,
      () => "the pool to be empty again",
    );
    const [large = "", small = ""] = jobs.map(String);
    expect(await gpumesh("job", "logs", small)).toBe("trained\n");
    await gpumesh("job", "files", "get", small, "--to", join(dir, "small"));
    expect(statSync(join(dir, "small/score")).mode & 0o777).toBe(0o750);
    expect(await gpumesh("job", "logs", large, "--tail", "1")).toContain("[task-1] saved\n");
    await gpumesh("job", "files", "get", large, "--to", join(dir, "large"));
    expect(globSync(join(dir, "large/**/model.pt")).map((path) => statSync(path).size)).toEqual([50e6, 50e6]);
    expect(await gpumesh("pool", "show", "cloud")).toMatch(/dedicated +0 to 3/);
    expect((await mesh.status()).voters).toHaveLength(1);
    await gpumesh("pool", "drain", "cloud", "--reason", "budget");
    expect(await gpumesh("pool", "plan", "cloud", "-f", file)).toContain("drained by");
    await gpumesh("pool", "resume", "cloud");
    await gpumesh("pool", "delete", "cloud");
    // The pool stays until its provider's list has none of its machines.
    await expect.poll(async () => (await mesh.pools()).map(({ name }) => name)).toEqual(["default"]);
  });

  describe("its provider", () => {
    const provider = new LocalProvider(join(dir, "by-hand"), daemonProgram);
    itKeepsTheProviderContract(() => ({
      provider,
      mesh: "m1",
      joinToken: async (node) => (await mesh.createJoinToken({ node })).token,
    }));
  });
});
