// Needs: mpi
import { spawn } from "node:child_process";
import { chmodSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh } from "../../../cli/client/client.ts";
import { ancestorsOf } from "../../hosts/hosts.ts";
import { removeShortPaths } from "../../../daemon/executor/short-path.ts";
import { repositoryRoot } from "../../machine.ts";
import { installSources } from "../../harness/install.ts";
import { commandOf } from "../../harness/test-daemon.ts";

const names = ["dev1", "dev2", "dev3"];

/** The demo's daemons share one machine and its loopback. There, Open MPI takes every 127.x address for its own host. */
describe("./install.sh demo, in a checkout whose path has special characters", () => {
  let checkout = "";
  let folder = "";
  let output = "";
  let exitCode: Promise<number | null>;
  beforeAll(() => {
    checkout = mkdtempSync(join(tmpdir(), `-it's a "$HOME"; é `));
    chmodSync(checkout, 0o755);
    installSources(checkout, "0.0.0");
    for (const path of ["install.sh", "test/set-up.sh", "package-lock.json", "examples"])
      cpSync(join(repositoryRoot, path), join(checkout, path), { recursive: true });
    folder = join(checkout, ".gpumesh-demo");
    const child = spawn(join(checkout, "install.sh"), ["demo"], { cwd: checkout, stdio: "pipe" });
    child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
    child.stderr.on("data", (chunk: Buffer) => (output += chunk.toString()));
    exitCode = new Promise((resolve) => child.once("close", resolve));
  });
  afterAll(async () => {
    const words = ["daemon/main.js", "dev", "--stop", "--data", folder];
    const child = spawn(process.execPath, words, { cwd: repositoryRoot, stdio: "ignore" });
    await new Promise((resolve) => child.once("close", resolve));
    for (const name of names) removeShortPaths(join(folder, name));
    rmSync(checkout, { recursive: true, force: true });
  });

  it("trains on three daemons, each with its own ranks, two of them through the remote shell", async () => {
    const owners = new Set<string>();
    const ended = exitCode.then(() => true);
    while (owners.size < names.length && !(await Promise.race([ended, tick()])))
      for (const name of ownersOfRanks()) owners.add(name);
    expect(await exitCode, output).toBe(0);
    expect([...owners].toSorted()).toEqual(names);

    expect(output).toMatch(/epoch {2}1 {2}loss 0\.\d+/);
    expect(output).toContain("the result is right");
    expect(output).toMatch(/job 1 \(spirals\) succeeded/);
    for (const name of names)
      expect(JSON.parse(read(name, "ledger/1.1.json"))).toMatchObject({ kind: "stopped", job: 1 });
    for (const name of ["dev2", "dev3"])
      expect(readdirSync(join(folder, name, "jobs/1.1/rsh"))).toEqual([
        "programs.err",
        "programs.out",
        expect.stringMatching(/^rsh-[0-9a-f]{16}\.err$/),
        expect.stringMatching(/^rsh-[0-9a-f]{16}\.out$/),
      ]);
    expect(read("dev1", "jobs/1.1/hostfile").split("\n").slice(1)).toEqual([
      "dev2 slots=1",
      "dev3 slots=1",
      "",
    ]);
    expect(read("dev1", "jobs/1.1/hostfile")).not.toContain("127.");
  });

  it.skipIf(process.getuid?.() !== 0)("runs jobs of other users (as root)", async () => {
    const mesh = await connectMesh({ context: join(folder, "context") });
    const commandLine = 'touch here "$HOME/at-home" "$TMPDIR/there"';
    const jobFile = { runAs: "nobody", slotsPerNode: 1, customToolkitSettings: { commandLine } };
    const submitted = await mesh.submit(JSON.stringify(jobFile));
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
    const ended = await mesh.wait(submitted.jobId);
    mesh.close();
    expect(ended).toMatchObject({ state: "succeeded" });
  });

  /** The daemons that have a rank of the training among their descendants now. */
  function ownersOfRanks(): readonly string[] {
    const daemons = new Map(names.map((name) => [pidOf(name), name]));
    const ranks = readdirSync("/proc")
      .map(Number)
      .filter((pid) => pid > 0 && /^\/usr\/bin\/python3\0train\.py\0$/.test(commandOf(pid)));
    return ranks.flatMap((pid) => ancestors(pid).flatMap((ancestor) => daemons.get(ancestor) ?? []));
  }

  /** The ancestors of a rank's process; empty if it has ended meanwhile. */
  function ancestors(pid: number): readonly number[] {
    try {
      return ancestorsOf(pid);
    } catch {
      return [];
    }
  }

  function pidOf(name: string): number {
    try {
      return Number(read(name, "lock").split(" ")[0]);
    } catch {
      return -1;
    }
  }

  function read(name: string, path: string): string {
    return readFileSync(join(folder, name, path), "utf8");
  }
});

/** Resolves to false when the processes should be checked again, so that it can race with the end of the command. */
function tick(): Promise<boolean> {
  return new Promise((resolve) => {
    setTimeout(() => resolve(false), 100);
  });
}
