// Needs: root
import { execFileSync } from "node:child_process";
import {
  constants,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Files } from "./files.ts";
import { bind, hang, whyNoMounts } from "./mounted.fixture.ts";

const { O_RDONLY, O_RDWR, O_CREAT } = constants;
const ANSWER_MS_MAX = 3_000;

let folder: string;
let other: string;
let unmount = (): void => {};

beforeEach((context) => {
  if (whyNoMounts !== null) context.skip(whyNoMounts);
  folder = mkdtempSync(join(tmpdir(), "gpumesh-files-"));
  other = join(folder, "other");
  for (const name of ["other", "source"]) mkdirSync(join(folder, name));
});

afterEach(() => {
  unmount();
  rmSync(folder, { recursive: true, force: true });
});

/** The child processes of this one that use the file system mounted on that folder. */
function childrenOn(mount: string): readonly string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").endsWith(`guarded-fs/main.js\0${mount}\0`);
    } catch {
      return false;
    }
  });
}

describe("files on another file system", () => {
  it("are read, written and created like local files, by one process", async () => {
    unmount = bind(join(folder, "source"), other);
    symlinkSync(other, join(folder, "link"));
    const files = new Files();
    await files.makeFolder(join(folder, "link/made/deep"));
    const path = join(folder, "link/made/deep/log.txt");
    expect(files.ownPath(path)).toBeNull();
    expect(await files.look(path)).toBeNull();
    expect(await files.open(path, O_RDONLY)).toBeNull();
    const file = await files.open(path, O_RDWR | O_CREAT);
    await file?.write(0, Buffer.from("some text"));
    expect((await file?.read(5, 100))?.toString()).toBe("text");
    expect(await file?.facts()).toMatchObject({ isFile: true, size: 9 });
    await file?.close();
    expect(readFileSync(join(folder, "source/made/deep/log.txt"), "utf8")).toBe("some text");
    await expect(files.makeFolder(path)).rejects.toMatchObject({ code: "EEXIST" });
    expect(childrenOn(other)).toHaveLength(1);
  });

  it("fail each call in time when it hangs, block at most one process, and do not affect other files", async () => {
    unmount = hang(other);
    symlinkSync(other, join(folder, "link"));
    writeFileSync(join(folder, "here"), "text");
    const changes: (readonly string[])[] = [];
    const files = new Files(ANSWER_MS_MAX);
    files.onChange = () => void changes.push(files.hanging());
    const hangs = {
      name: "FileSystemHangs",
      message: expect.stringContaining(`file system on ${other} does not`),
    };
    const calls = [
      files.look(join(other, "a")),
      files.open(join(folder, "link/b"), O_RDONLY),
      files.makeFolder(other),
    ];
    for (const outcome of await Promise.allSettled(calls))
      expect(outcome).toMatchObject({ status: "rejected", reason: hangs });
    const before = performance.now();
    for (let nth = 0; nth < 50; nth++)
      await expect(files.look(join(folder, "link/c"))).rejects.toMatchObject(hangs);
    expect(performance.now() - before).toBeLessThan(ANSWER_MS_MAX);
    expect(childrenOn(other)).toHaveLength(1);
    expect(await files.look(join(folder, "here"))).toMatchObject({ size: 4 });
    unmount();
    unmount = () => {};
    await vi.waitFor(() => expect(changes).toEqual([[other], []]), { timeout: 10_000 });
    expect(await files.look(join(folder, "link/c"))).toBeNull();
  });

  it("work again once another file system is mounted in place of one that still hangs", async () => {
    const end = hang(other);
    unmount = end;
    const files = new Files(ANSWER_MS_MAX);
    await expect(files.look(other)).rejects.toThrow("does not answer");
    expect(files.hanging()).toEqual([other]);
    execFileSync("umount", ["--lazy", other]);
    expect(files.hanging()).toEqual([]);
    const unbind = bind(join(folder, "source"), other);
    unmount = () => {
      unbind();
      end();
    };
    expect(await files.look(join(other, "nothing"))).toBeNull();
    expect(files.hanging()).toEqual([]);
  });
});
