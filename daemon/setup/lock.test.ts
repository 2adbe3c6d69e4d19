import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { DataFolder, SetupError } from "./data-folder.ts";
import { daemonOf, lockDataFolder } from "./lock.ts";

let folder: DataFolder;

beforeEach(() => {
  folder = new DataFolder(mkdtempSync(join(tmpdir(), "gm-lock-")));
});

afterEach(() => rmSync(folder.path, { recursive: true, force: true }));

describe("the lock of a data folder", () => {
  it("belongs to one process until that releases it", async () => {
    expect(daemonOf(folder)).toBeNull();
    const unlock = await lockDataFolder(folder);
    expect(daemonOf(folder)).toBe(process.pid);
    await expect(lockDataFolder(folder)).rejects.toThrow(SetupError);
    await expect(lockDataFolder(folder)).rejects.toThrow(`in use by the daemon with pid ${process.pid}`);
    expect(daemonOf(folder)).toBe(process.pid);
    await unlock();
    expect(daemonOf(folder)).toBeNull();
    await (
      await lockDataFolder(folder)
    )();
    expect(readdirSync(folder.path)).toEqual([]);
  });

  it("makes the folder if it does not exist", async () => {
    const inner = new DataFolder(join(folder.path, "a", "b"));
    await lockDataFolder(inner);
    expect(existsSync(inner.lockFile)).toBe(true);
  });

  it("stays if it cannot be read", async () => {
    symlinkSync(folder.lockFile, folder.lockFile);
    await expect(lockDataFolder(folder)).rejects.toMatchObject({ code: "ELOOP" });
    expect(readdirSync(folder.path)).toEqual(["lock"]);
  });

  const stale: readonly [string, string][] = [
    ["of a process that has ended", "999999999 1\n"],
    ["of another process with the same pid", `${process.pid} 1\n`],
    ["that is empty", ""],
    ["with other content", "locked!"],
  ];
  for (const [what, text] of stale) {
    it(`is ignored if it is one ${what}`, async () => {
      writeFileSync(folder.lockFile, text);
      expect(daemonOf(folder)).toBeNull();
      await lockDataFolder(folder);
      expect(readFileSync(folder.lockFile, "utf8")).toMatch(new RegExp(`^${process.pid} [1-9]\\d* \\S+\\n$`));
      expect(readdirSync(folder.path)).toEqual(["lock"]);
    });
  }

  it("is taken although a process has died while it removed a stale one", async () => {
    for (const path of [folder.lockFile, `${folder.lockFile}.stale`]) writeFileSync(path, "999999999 1\n");
    await lockDataFolder(folder);
    expect(readdirSync(folder.path)).toEqual(["lock"]);
  });

  it("is left to the process that is removing a stale one", async () => {
    await lockDataFolder(folder);
    renameSync(folder.lockFile, `${folder.lockFile}.stale`);
    writeFileSync(folder.lockFile, "999999999 1\n");
    await expect(lockDataFolder(folder)).rejects.toThrow(`in use by the daemon with pid ${process.pid}`);
  });

  it("is ignored if it is from another boot, where a process had the same pid and start time", async () => {
    await lockDataFolder(folder);
    writeFileSync(folder.lockFile, readFileSync(folder.lockFile, "utf8").replace(/\S+\n/, "another-boot\n"));
    expect(daemonOf(folder)).toBeNull();
  });

  it("is ignored if its process was killed and is not reaped yet", async () => {
    // The shell replaces itself with a program that never reaps the child.
    const parent = spawn("/bin/sh", ["-c", "sleep 1000 & echo $!; exec sleep 1000"]);
    try {
      const [said] = (await once(parent.stdout, "data")) as [Buffer];
      const pid = Number(said);
      const stat = (): readonly string[] => readFileSync(`/proc/${pid}/stat`, "utf8").split(" ");
      writeFileSync(folder.lockFile, `${pid} ${stat()[21]}\n`);
      expect(daemonOf(folder)).toBe(pid);
      await vi.waitFor(() => expect(readFileSync(`/proc/${parent.pid}/comm`, "utf8")).toBe("sleep\n"));
      process.kill(pid, "SIGKILL");
      await vi.waitFor(() => expect(stat()[2]).toBe("Z"));
      expect(daemonOf(folder)).toBeNull();
      await lockDataFolder(folder);
    } finally {
      parent.kill("SIGKILL");
    }
  });

  it("goes to only one of many processes that find a stale lock at the same time", async () => {
    writeFileSync(folder.lockFile, "999999999 1\n");
    const script = `
      import { DataFolder } from ${JSON.stringify(new URL("./data-folder.ts", import.meta.url).href)};
      import { lockDataFolder } from ${JSON.stringify(new URL("./lock.ts", import.meta.url).href)};
      process.stdout.write("ready");
      await new Promise((resolve) => process.stdin.once("data", resolve));
      const won = await lockDataFolder(new DataFolder(process.argv[1])).then(() => "won", () => "lost");
      process.stdout.write(won);
      await new Promise((resolve) => process.stdin.once("end", resolve).resume());
    `;
    const racers = Array.from({ length: 4 }, () => {
      const child = spawn(process.execPath, ["--input-type=module", "-e", script, folder.path], {
        stdio: ["pipe", "pipe", "inherit"],
      });
      let said = "";
      child.stdout.on("data", (chunk: Buffer) => (said += chunk.toString()));
      return { child, said: () => said, ended: new Promise((resolve) => child.once("exit", resolve)) };
    });
    const all = async (what: RegExp): Promise<void> => {
      while (!racers.every(({ said }) => what.test(said())))
        await new Promise((resolve) => setTimeout(resolve, 5));
    };
    await all(/ready/);
    for (const { child } of racers) child.stdin.write("go");
    await all(/won|lost/);
    expect(racers.filter(({ said }) => said().includes("won"))).toHaveLength(1);
    for (const { child } of racers) child.stdin.end();
    await Promise.all(racers.map(({ ended }) => ended));
  });
});
