// Needs: python
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { StoredTree } from "../../artifacts/trees/block-store.ts";
import { BLOCK_BYTES, pathOnDisk } from "../../../transfer/manifest.ts";
import { TestGang } from "./gang.fixture.ts";

describe("between saves", () => {
  it("restores bytes, modes, times, empty folders and odd names, and no setuid bit", () => {
    using gang = new TestGang(1);
    const large = randomBytes(BLOCK_BYTES + 17);
    gang.write(0, "large", large);
    gang.write(0, "a b\n/é", "");
    fs.writeFileSync(pathOnDisk(gang.path(0, ""), "\xff"), "not UTF-8");
    fs.mkdirSync(gang.path(0, "empty"));
    fs.chmodSync(gang.path(0, "large"), 0o4750);
    for (const name of ["large", "empty"]) fs.utimesSync(gang.path(0, name), 1_000, 1_000);
    const names = Object.keys(gang.files(0));
    expect(gang.pass(3_000)).toBe(true);
    gang.restart();
    expect(Object.keys(gang.files(0))).toEqual(names);
    expect(fs.readFileSync(gang.path(0, "large")).equals(large)).toBe(true);
    expect(fs.statSync(gang.path(0, "large"))).toMatchObject({ mode: 0o100750, mtimeMs: 1e6 });
    expect(fs.statSync(gang.path(0, "empty")).mtimeMs).toBe(1e6);
  });

  it("gives each node the hard links of its own versions, also twice", () => {
    using gang = new TestGang(2);
    for (const node of [0, 1]) {
      gang.write(node, "last", "equal");
      fs.linkSync(gang.path(node, "last"), gang.path(node, `rank-${node}`));
    }
    for (const step of ["1", "2"]) {
      gang.write(0, "step", step);
      expect(gang.pass(3_000)).toBe(true);
      gang.restart();
      expect(gang.names(0)).toEqual(["last=rank-0", "rank-1", "step"]);
      expect(gang.names(1)).toEqual(["last=rank-1", "rank-0", "step"]);
    }
  });

  it("on tmpfs, takes what was written through a mapping that is gone", () => {
    using gang = new TestGang(1);
    gang.rereads = undefined;
    gang.restartDaemons();
    const sizes = { large: BLOCK_BYTES, small: 1 };
    for (const [name, size] of Object.entries(sizes)) gang.write(0, name, "1".repeat(size));
    expect(gang.pass(3_000)).toBe(true);
    const script = "import mmap, sys; f = open(sys.argv[1], 'r+b'); m = mmap.mmap(f.fileno(), 0); m[0] += 1";
    for (const name of Object.keys(sizes)) execFileSync("python3", ["-c", script, gang.path(0, name)]);
    gang.write(0, "step", "2");
    expect(gang.pass(3_000)).toBe(true);
    gang.restart();
    expect(Object.values(gang.files(0)).map((text) => text[0])).toEqual(["2", "2", "2"]);
  });

  it("is neither held up nor set off by logs", () => {
    using gang = new TestGang(1);
    gang.write(0, "model", "1");
    const taken = Array.from({ length: 9 }, (_, line) => {
      fs.appendFileSync(gang.path(0, "loss.txt"), `${line}\n`);
      gang.write(0, `runs/events.out.tfevents.${line}`, "\0");
      return gang.pass(1_000);
    });
    expect(taken.map(Number).join("")).toBe("001000000");
    gang.restart();
    expect(gang.files(0)["loss.txt"]).toBe("0\n1\n2\n");
  });

  it("takes a longer rewrite, and a slow binary file, for a save", () => {
    using gang = new TestGang(1);
    for (const step of ["9", "10"]) {
      gang.write(0, "step", step);
      expect(gang.pass(3_000)).toBe(true);
    }
    for (let second = 0; second < 9; second++) {
      fs.appendFileSync(gang.path(0, "model"), "\0\0");
      expect(gang.pass(1_000)).toBe(false);
    }
    expect(gang.pass(2_000)).toBe(true);
  });

  it("drops the shards of all nodes when one deletes their folder", () => {
    using gang = new TestGang(2);
    for (const step of [1, 2]) {
      for (const node of [0, 1]) gang.write(node, `step-${step}/shard-${node}`, "w");
      fs.rmSync(gang.path(0, `step-${step - 1}`), { recursive: true, force: true });
      gang.pass(3_000);
    }
    gang.restart();
    expect(gang.files(1)).toEqual({ "step-2/shard-0": "w", "step-2/shard-1": "w" });
  });

  it("leaves the job's own code untouched, and deletes what the job has deleted of it", () => {
    let shippedAt = 0;
    const ship = (gang: TestGang): void => {
      for (const name of ["train.py", "old", "config"]) gang.write(0, name, "code");
      shippedAt = fs.statSync(gang.path(0, "train.py")).ctimeMs;
    };
    using gang = new TestGang(1, ship);
    expect(gang.pass(3_000)).toBe(false);
    fs.rmSync(gang.path(0, "old"));
    gang.write(0, "config", "mine");
    gang.pass(3_000);
    gang.restart(ship);
    expect(gang.files(0)).toEqual({ "train.py": "code", config: "mine" });
    expect(fs.statSync(gang.path(0, "train.py")).ctimeMs).toBe(shippedAt);
  });

  it("takes the code of a job that resumes with new code, and only the saves of the old one", () => {
    using gang = new TestGang(1, (first) =>
      ["train.py", "gone.py"].forEach((name) => first.write(0, name, "old")),
    );
    gang.write(0, "run/model", "1");
    gang.awaitTick();
    fs.chmodSync(gang.path(0, "train.py"), 0o755);
    gang.pass(3_000);
    gang.restart(() => ["train.py", "lib/new.py"].forEach((name) => gang.write(0, name, "fixed")), true);
    expect(gang.files(0)).toEqual({ "train.py": "fixed", "lib/new.py": "fixed", "run/model": "1" });
  });

  it.each([
    ["moved", true],
    ["copied", true],
    ["copied", false],
  ])("keeps a file that was %s over an upload of its size and time; after a snapshot: %s", (how, isLater) => {
    const ship = (gang: TestGang): void => {
      for (const name of ["old", "new"]) {
        gang.write(0, name, name);
        fs.utimesSync(gang.path(0, name), 5, 5);
      }
    };
    using gang = new TestGang(1, ship);
    gang.write(0, "model", "1");
    if (isLater) gang.pass(3_000);
    gang.awaitTick();
    (how === "moved" ? fs.renameSync : fs.copyFileSync)(gang.path(0, "new"), gang.path(0, "old"));
    fs.utimesSync(gang.path(0, "old"), 5, 5);
    gang.pass(600_000);
    gang.restart(ship, true);
    expect(gang.files(0)["old"]).toBe("new");
  });

  it("leaves out what is excluded, and leaves it alone at a restore", () => {
    using gang = new TestGang(1);
    gang.exclude = ["cache/", "*.tmp"];
    gang.restartDaemons();
    for (const name of ["model", "a/b.tmp", "cache/x"]) gang.write(0, name, "1");
    gang.pass(3_000);
    gang.restart(() => gang.write(0, "shipped.tmp", "2"));
    expect(gang.files(0)).toEqual({ model: "1", "shipped.tmp": "2" });
  });

  it("restores the order of each time stamp, also twice", () => {
    using gang = new TestGang(1);
    for (const name of ["b", "d", "a", "c", "d"]) gang.write(0, name, "1");
    gang.awaitTick();
    fs.utimesSync(gang.path(0, "a"), 1_000, 1_000);
    const orders = () =>
      (["birthtimeMs", "mtimeMs", "ctimeMs"] as const).map((time) => {
        const times = ["a", "b", "c", "d"].map((name) => fs.statSync(gang.path(0, name))[time]);
        return times.map((one) => times.filter((other) => other < one).length);
      });
    const before = orders();
    for (const text of ["1", "2"]) {
      gang.write(0, "other", text);
      gang.pass(3_000);
      gang.restart();
      expect(orders()).toEqual(before);
    }
  });

  it.each([
    [false, "replaced"],
    [true, "read"],
  ])("notices whether the program has read a save before replacing it: %s", (reads, use) => {
    using gang = new TestGang(1);
    gang.write(0, "model", "1");
    gang.pass(3_000);
    gang.restart();
    expect(gang.observe(0).restored).toBe("unread");
    gang.write(0, "next", reads ? fs.readFileSync(gang.path(0, "model")) : "2");
    fs.renameSync(gang.path(0, "next"), gang.path(0, "model"));
    expect(gang.observe(0).restored).toBe(use);
  });

  it("sees a change in the middle of a large file that also grows", () => {
    using gang = new TestGang(1);
    gang.write(0, "table", Buffer.alloc(20 * BLOCK_BYTES, "x"));
    gang.pass(3_000);
    const file = fs.openSync(gang.path(0, "table"), "r+");
    for (const block of [10, 20]) fs.writeSync(file, "y", block * BLOCK_BYTES);
    fs.closeSync(file);
    expect(gang.pass(60_000)).toBe(true);
    gang.restart();
    expect(fs.readFileSync(gang.path(0, "table")).indexOf("y")).toBe(10 * BLOCK_BYTES);
  });

  it("reads only the new end of a large file that is open for appending, up to its length at the instant", async () => {
    using gang = new TestGang(1);
    gang.pids = [process.pid];
    await using _ = await fs.promises.open(gang.path(0, "results"), "a");
    gang.write(0, "results", Buffer.alloc(20 * BLOCK_BYTES, "x"));
    gang.pass(3_000);
    const append = vi.fn(() => fs.appendFileSync(gang.path(0, "results"), "line\n"));
    append();
    expect(gang.pass(60_000, append)).toBe(true);
    expect(append).toHaveBeenCalledTimes(2);
    gang.restart();
    expect(fs.readFileSync(gang.path(0, "results")).toString("utf8", 20 * BLOCK_BYTES - 1)).toBe("xline\n");
  });

  it("outlasts a delete during the copy, and a rewrite at the second try", ({ onTestFinished }) => {
    // So no file counts as just written.
    vi.setSystemTime(Date.now() + 3_600_000);
    onTestFinished(() => void vi.useRealTimers());
    using gang = new TestGang(1);
    for (const name of ["a", "b"]) gang.write(0, name, name.repeat(300_000));
    expect(gang.pass(3_000, () => fs.rmSync(gang.path(0, "b"), { force: true }))).toBe(true);
    gang.write(0, "a", "x".repeat(300_000));
    expect(() => gang.pass(3_000, () => gang.write(0, "a", "y".repeat(300_000)))).toThrow(/^a was rewritten/);
    expect(gang.pass(3_000, () => gang.write(0, "a", "z".repeat(300_000)))).toBe(true);
    gang.restart();
    expect(Object.values(gang.files(0)).map((text) => text.at(-1))).toEqual(["y"]);
  });

  it("never restores through a link that leads out of the attempt's folder", () => {
    using gang = new TestGang(1);
    gang.write(0, "model", "1");
    gang.pass(3_000);
    const home = join(gang.root, "home");
    fs.mkdirSync(join(home, "thesis"), { recursive: true });
    const ship = (): void => {
      fs.mkdirSync(gang.path(0, ".."));
      fs.symlinkSync(home, gang.path(0, ""));
    };
    expect(() => gang.restart(ship)).toThrow(/outside the folders that gpumesh created/);
    expect(fs.readdirSync(home)).toEqual(["thesis"]);
  });

  it.each([
    [[{ path: "../x", kind: "folder", mode: 0o755 }], /not a path inside/],
    [[{ path: "/x", kind: "folder", mode: 0o755 }], /not a path inside/],
    [
      [
        { path: "up", kind: "link", target: ".." },
        { path: "up/x", kind: "folder", mode: 0o755 },
      ],
      /parent is not a folder/,
    ],
  ])("refuses the manifest %j", (entries, why) => {
    using gang = new TestGang(1);
    gang.newest = new StoredTree(gang.store, "draft").create().writeManifest(entries);
    new StoredTree(gang.store, gang.newest).create().writeManifest(entries);
    expect(() => gang.restart()).toThrow(why);
  });

  it("frees all blocks with the last tree that has them", () => {
    using gang = new TestGang(2);
    gang.write(1, "model", "1");
    gang.pass(3_000);
    const removeAllBut = (kept: string | null): void => {
      for (const name of fs.readdirSync(join(gang.store, "trees")))
        if (name !== kept) new StoredTree(gang.store, name).remove();
    };
    removeAllBut(gang.newest);
    gang.restart();
    expect(gang.files(0)).toEqual({ model: "1" });
    removeAllBut(null);
    expect(fs.readdirSync(join(gang.store, "blocks"))).toEqual([]);
  });
});

describe("at a mark", () => {
  it("holds all that was finished, and nothing of the next save", () => {
    using gang = new TestGang(1);
    for (const name of ["last.pt", "best.pt", ".meta", "next.tmp"]) gang.write(0, name, "1");
    gang.mark(0);
    gang.write(0, "step-2/model", "half");
    expect(gang.pass(0)).toBe(true);
    gang.write(0, "last.pt", "half");
    expect(gang.pass(9_000)).toBe(false);
    gang.restart();
    expect(gang.files(0)).toEqual({ "last.pt": "1", "best.pt": "1", ".meta": "1" });
  });

  it.each([
    ["results.csv", "results.csv"],
    ["train_log.txt", ""],
  ])("names a file that has grown since, unless it is a log: %s", (name, grownPath) => {
    using gang = new TestGang(1);
    gang.write(0, name, "1\n");
    gang.pass(3_000);
    gang.write(0, "model", "1");
    gang.mark(0);
    gang.write(0, name, "1\n2\n");
    gang.pass(0);
    expect(gang.captures).toMatchObject([{ grownPath }]);
  });

  it("is missed if the next save has replaced a file, unless that only shows progress", () => {
    using gang = new TestGang(1);
    for (const name of ["model", "eta"]) gang.write(0, name, "1");
    gang.pass(3_000);
    gang.write(0, "model", "2");
    gang.mark(0);
    for (const text of ["a", "b", "c"]) {
      gang.write(0, "eta", text);
      expect(gang.pass(0)).toBe(false);
    }
    gang.write(0, "eta", "d");
    expect(gang.pass(0)).toBe(true);
  });

  it("leaves out a save that only one node has finished", () => {
    using gang = new TestGang(2);
    for (const [node, step] of [
      [0, 6],
      [1, 6],
      [0, 7],
    ] as const) {
      gang.write(node, `rank${node}.rng`, "r");
      gang.write(node, `step-${step}/part-${node}`, "w");
      gang.mark(node);
    }
    gang.pass(0);
    gang.restart();
    expect(Object.keys(gang.files(0))).toEqual(["rank0.rng", "rank1.rng", "step-6/part-0", "step-6/part-1"]);
  });

  it("waits for the other node if a note names that save", () => {
    using gang = new TestGang(2);
    const save = (node: number, step: number): void => {
      gang.write(node, `step-${step}/part-${node}`, "w");
      if (node === 0) gang.write(node, "latest", `step-${step}`);
      gang.mark(node);
    };
    for (const node of [0, 1]) save(node, 6);
    save(0, 7);
    expect(gang.pass(0)).toBe(false);
    save(1, 7);
    expect(gang.pass(0)).toBe(true);
  });
});
