// Needs: root
import { execFileSync } from "node:child_process";
import { mkdtemp, rm, statfs, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { TestGroup } from "../testing/driver.fixture.ts";
import { LevelLog } from "./level-log.ts";
import type { OpenLogOptions } from "./raft-log.ts";

const DISK_BYTES = 12 * 2 ** 20;
const ENTRY_BYTES = 100_000;

let disk: string;
/** Null if the small disk is mounted, else the reason why not. */
let whyNot: string | null;

beforeEach(async () => {
  disk = await mkdtemp(join(tmpdir(), "gpumesh-disk-"));
  whyNot = process.getuid?.() === 0 ? mount() : "only root can mount a small disk";
});

afterEach(async () => {
  if (whyNot === null) run("umount", "--lazy", disk);
  await rm(disk, { recursive: true });
});

function run(program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { stdio: "pipe" });
}

function mount(): string | null {
  try {
    run("mount", "-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", disk);
    return null;
  } catch (error) {
    return `no tmpfs can be mounted here: ${String(error)}`;
  }
}

interface FullDisk {
  readonly group: TestGroup;
  readonly acknowledged: readonly string[];
  /** Resolves when all proposals are acknowledged. */
  readonly proposing: Promise<void>;
}

const onDisk = {
  openLog: (_folder: string, options: OpenLogOptions) => LevelLog.open(join(disk, "log"), options),
};

function ballast(): string {
  return join(disk, "ballast");
}

/** Lets the only member of a group write until its disk has no space for the next entry. */
async function withFullDisk(use: (full: FullDisk) => Promise<void>): Promise<void> {
  const group = new TestGroup();
  try {
    const { driver } = await group.start(1, [1], onDisk);
    await group.leader();
    await writeFile(ballast(), Buffer.alloc(DISK_BYTES - 2 ** 20));
    const acknowledged: string[] = [];
    const propose = async (): Promise<void> => {
      for (let nth = 0; nth < 2 * Math.ceil(2 ** 20 / ENTRY_BYTES); nth++) {
        const text = `${nth} `.padEnd(ENTRY_BYTES, "x");
        await driver.propose(Buffer.from(text));
        acknowledged.push(text);
      }
    };
    const proposing = propose();
    // The caller checks how it ends.
    proposing.catch(() => {});
    await vi.waitFor(
      async () => {
        const { bavail, bsize } = await statfs(disk);
        expect(bavail * bsize).toBeLessThan(ENTRY_BYTES);
      },
      { timeout: 20_000 },
    );
    await use({ group, acknowledged, proposing });
  } finally {
    await group.close();
  }
}

/** What the member has applied when it leads again after a restart. */
async function restarted(group: TestGroup): Promise<readonly string[]> {
  const { applied } = await group.start(1, null, onDisk);
  await group.leader();
  return applied.map((line) => line.slice(line.indexOf(":") + 1));
}

describe("a disk that is full", () => {
  it("makes a member wait until there is space", async (context) => {
    if (whyNot !== null) context.skip(whyNot);
    await withFullDisk(async ({ group, acknowledged, proposing }) => {
      const { driver, fatal } = group.member(1);
      await rm(ballast());
      await proposing;
      await driver.propose(Buffer.from("there is space again"));
      expect(fatal).toEqual([]);
      await group.stop(1);
      expect(await restarted(group)).toEqual([...acknowledged, "there is space again"]);
    });
  });

  it("does not keep a member from stopping, and a restart finds everything that was acknowledged", async (context) => {
    if (whyNot !== null) context.skip(whyNot);
    await withFullDisk(async ({ group, acknowledged, proposing }) => {
      await group.stop(1);
      await expect(proposing).rejects.toMatchObject({ name: "DriverError" });
      expect(acknowledged.length).toBeGreaterThan(0);
      await rm(ballast());
      expect((await restarted(group)).slice(0, acknowledged.length)).toEqual(acknowledged);
    });
  });

  it("keeps a member from starting, and the message names the folder and the remedy", async (context) => {
    if (whyNot !== null) context.skip(whyNot);
    await writeFile(join(disk, "ballast"), Buffer.alloc(DISK_BYTES)).catch(() => {});
    const opened = LevelLog.open(join(disk, "log"), { onFatal: () => {} });
    await expect(opened).rejects.toMatchObject({
      code: "storage",
      message: expect.stringMatching(
        /log could not be opened.*the disk has space, then start the daemon again/s,
      ),
    });
  });
});
