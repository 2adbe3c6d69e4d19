// Needs: root, strace
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LevelLog } from "../../../daemon/raft/log/level-log.ts";
import type { RecoveredLog } from "../../../daemon/raft/log/raft-log.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { untilOrThrow, type TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const FAULT_MS_MAX = 60_000;
/** The size of the tmpfs with a daemon's raft log. */
const DISK_MIB = 32;

let mesh: TestMesh;
/** The jobs whose submission was acknowledged. */
const acknowledged: number[] = [];

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 1, beforeStart: ({ folder }) => mountRaftFolder(folder) });
  await submit(3);
});

afterAll(async () => {
  if (mesh === undefined) return;
  await Promise.all(mesh.daemons.map((daemon) => daemon.killNode()));
  for (const daemon of mesh.daemons) spawnSync("umount", [raftFolder(daemon)]);
  await mesh.stop();
});

describe.each(["follower", "leader"] as const)("the disk of the %s", (role) => {
  it("blocks only its own daemon while it is full, and that daemon catches up without a loss once there is space", async () => {
    const victim = await pick(role);
    const filler = join(raftFolder(victim), "filler");
    const told = victim.log().length;
    fill(filler);
    await mesh.until(async () => {
      await submit(1);
      return victim.log().slice(told).includes("the disk of the raft log does not answer");
    }, `${victim.name} to fall silent`);
    await submit(3);
    rmSync(filler);
    await mesh.until(() => victim.log().slice(told).includes("the disk answers again"), "an answer");
    expect(victim.hasEnded).toBe(false);
    await expectWhole(victim);
  });

  it("ends only its own daemon when a sync fails, with the next step, and that daemon returns without a loss", async () => {
    const victim = await pick(role);
    const tracer = await failSyncs(victim.pid);
    await submitUntilEnded(victim);
    tracer.kill();
    expectFatal(victim, /(Input\/output error|EIO).*Free or repair the disk, then start the daemon again/);
    await submit(3);
    await expectBack(victim);
  });
});

it("the remaining logs are equal", async () => {
  await Promise.all(mesh.daemons.map((daemon) => daemon.stop()));
  const logs = await Promise.all(mesh.daemons.map((daemon) => recoveredFrom(raftFolder(daemon))));
  // Entries that are not committed may differ, because all daemons stopped at once and each leader transferred the lead.
  const committed = Math.min(...logs.map(({ hardState }) => hardState.commit));
  const common = logs.map(({ entries }) => entries.filter(({ index }) => index <= committed));
  expect(common[0]?.length).toBeGreaterThan(acknowledged.length);
  for (const log of common) expect(log).toEqual(common[0]);
  for (const daemon of mesh.daemons) await daemon.start();
  await untilAllServe();
});

it.each(["flipped byte", "cut file", "missing file"] as const)(
  "a daemon with a %s in its log does not start, and says how to join again; the others go on",
  async (damage) => {
    const victim = await pick("follower");
    // Several batches are needed, because the mark that reveals a loss may be one batch behind.
    for (let nth = 0; nth < 6; nth++) {
      await submit(1);
      const wanted = Math.max(...mesh.daemons.map((daemon) => daemon.syncedIndex()));
      await mesh.until(() => victim.syncedIndex() >= wanted, `${victim.name} to hold all`);
    }
    await victim.kill();
    const image = join(mesh.dir, "image");
    spawnSync("cp", ["-a", raftFolder(victim), image]);
    spoil(raftFolder(victim), damage);
    const { code, output } = await victim.attempt("run", "--data", victim.folder);
    expect([code, output]).toEqual([1, expect.stringMatching(/is damaged: .*let it join as a new member/s)]);
    await submit(2);
    // Restore the old log for the next test.
    spawnSync("sh", [
      "-c",
      `rm -rf ${raftFolder(victim)}/* && cp -a ${image}/. ${raftFolder(victim)} && rm -rf ${image}`,
    ]);
    await expectBack(victim);
  },
);

/** Waits until all daemons vote and none counts as lost. They may be busy. */
async function untilAllServe(): Promise<void> {
  await mesh.until(async () => {
    const [nodes, { voters }] = await Promise.all([mesh.client.nodes(), mesh.client.status()]);
    return voters.length === 3 && nodes.every(({ state }) => state === "idle" || state === "busy");
  }, "all daemons to serve");
}

function raftFolder({ folder }: Pick<TestDaemon, "folder">): string {
  return join(folder, "raft");
}

function mountRaftFolder(folder: string): void {
  const path = raftFolder({ folder });
  mkdirSync(path, { recursive: true });
  const { status, stderr } = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_MIB}m`, "tmpfs", path]);
  if (status !== 0) throw new Error(`no tmpfs at ${path}: ${stderr.toString()}`);
}

/** These jobs need every node, so they wait for each other and change little except the log. */
async function submit(count: number): Promise<void> {
  for (let nth = 0; nth < count; nth++) {
    const name = `job-${acknowledged.length}`;
    const customToolkitSettings = { commandLine: "sleep 3600" };
    acknowledged.push(await mesh.submit({ name, nodeCount: 3, slotsPerNode: 1, customToolkitSettings }));
  }
}

/** Submits jobs while this daemon has its fault. The remaining daemons acknowledge each one. */
async function submitUntilEnded(victim: TestDaemon): Promise<void> {
  const deadline = performance.now() + FAULT_MS_MAX;
  while (!victim.hasEnded && performance.now() < deadline) await submit(1);
  expect(victim.hasEnded, mesh.logs()).toBe(true);
}

async function pick(role: "leader" | "follower"): Promise<TestDaemon> {
  const leader = await mesh.leader();
  const follower = mesh.daemons.find((daemon) => daemon !== leader);
  if (follower === undefined) throw new Error("there is no follower");
  return role === "leader" ? leader : follower;
}

function fill(path: string): void {
  const file = openSync(path, "w");
  const block = Buffer.alloc(64 * 1024, 1);
  try {
    for (;;) writeSync(file, block);
  } catch (error) {
    if (!hasErrorCode(error, "ENOSPC")) throw error;
  } finally {
    closeSync(file);
  }
}

/** Makes every further fdatasync of the process fail, as on a broken disk. */
async function failSyncs(pid: number): Promise<ChildProcess> {
  const inject = "inject=fdatasync:error=EIO";
  const tracer = spawn("strace", [
    "-f",
    "-p",
    String(pid),
    "-e",
    "trace=fdatasync",
    "-e",
    inject,
    "-o",
    "/dev/null",
  ]);
  let said = "";
  tracer.stderr.on("data", (chunk: Buffer) => (said += chunk.toString()));
  await untilOrThrow(
    () => /attached/.test(said),
    FAULT_MS_MAX,
    () => `strace does not attach: ${said}`,
  );
  return tracer;
}

/** The last line of the daemon must name its raft log and the next step. */
function expectFatal(daemon: TestDaemon, remedy: RegExp): void {
  const fatal = daemon
    .log()
    .trim()
    .split("\n")
    .findLast((line) => line.includes("fatal: "));
  expect(fatal, daemon.log()).toContain(raftFolder(daemon));
  expect(fatal).toMatch(remedy);
}

async function expectBack(victim: TestDaemon): Promise<void> {
  await victim.start();
  await expectWhole(victim);
}

async function expectWhole(victim: TestDaemon): Promise<void> {
  await untilAllServe();
  // A daemon answers from its own state, once that contains everything that was committed before the question.
  const client = await mesh.clientOf(victim);
  const { jobs } = await client.jobs({ limit: 1000 });
  client.close();
  const known = new Set(jobs.map(({ id }) => id));
  expect(acknowledged.filter((id) => !known.has(id))).toEqual([]);
}

async function recoveredFrom(folder: string): Promise<RecoveredLog> {
  const log = await LevelLog.open(folder, { onFatal: () => {} });
  await log.close();
  return log.recovered;
}

/** Damages the newest file of LevelDB's own log, as a disk might. */
function spoil(folder: string, damage: "flipped byte" | "cut file" | "missing file"): void {
  const newest = readdirSync(folder)
    .filter((name) => name.endsWith(".log"))
    .map((name) => join(folder, name))
    .toSorted((a, b) => statSync(b).size - statSync(a).size)[0];
  if (newest === undefined) throw new Error(`there is no log file in ${folder}`);
  if (damage === "missing file") return rmSync(newest);
  if (damage === "cut file") return truncateSync(newest, Math.floor(statSync(newest).size / 2));
  const file = openSync(newest, "r+");
  const at = Math.floor(fstatSync(file).size / 2);
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, at);
  byte[0] = (byte[0] ?? 0) ^ 0xff;
  writeSync(file, byte, 0, 1, at);
  closeSync(file);
}
