import * as fs from "node:fs";
import { describe, expect, it } from "vitest";
import { COPIED_BYTES_MAX } from "../snapshots/pinned-files.ts";
import { TreeFiles } from "../../artifacts/trees/tree-files.ts";
import { TestGang } from "../snapshots/gang.fixture.ts";

const UPLOAD = { "train.py": "code", "best.pt": "old", ".env": "KEY=1", "data/a": "a", "data/b": "b" };

function upload(gang: TestGang): void {
  for (const [path, text] of Object.entries(UPLOAD)) {
    gang.write(0, `../${path}`, text);
    fs.utimesSync(gang.path(0, `../${path}`), 5, 5);
  }
}

const start = (size = 1): TestGang => new TestGang(size, upload, { keepsCopy: true });
const listStored = (gang: TestGang, writtenOnly = false): readonly string[] =>
  new TreeFiles(gang.store, gang.newest ?? "", writtenOnly).list(0).map(({ path }) => path);

describe("a restart", () => {
  it("has the files that the job has written, changed, renamed and removed, also twice", () => {
    using gang = start();
    gang.write(0, "../best.pt", "new");
    gang.write(0, "../results/é", "1");
    fs.chmodSync(gang.path(0, "../results"), 0o555);
    fs.symlinkSync("best.pt", gang.path(0, "../link"));
    fs.renameSync(gang.path(0, "../data"), gang.path(0, "../moved"));
    fs.rmSync(gang.path(0, "../train.py"));
    gang.write(0, "../train.py/now-a-folder", "2");
    fs.rmSync(gang.path(0, "../.env"));
    for (const step of ["1", "2"]) {
      gang.write(0, "step", step);
      const left = gang.files(0, "..");
      expect(gang.pass(3_000)).toBe(true);
      gang.restart(upload);
      expect(gang.files(0, "..")).toEqual(left);
      expect(fs.existsSync(gang.path(0, "../data"))).toBe(false);
      expect(fs.statSync(gang.path(0, "../results")).mode & 0o777).toBe(0o555);
      expect(gang.pass(60_000)).toBe(false);
    }
  });

  it("runs the setup on a fresh copy, and stores none of its files", () => {
    const setUp = (gang: TestGang): void => {
      fs.mkdirSync(gang.path(0, "../venv"));
      for (const name of ["lib", "config"]) gang.write(0, `../venv/${name}`, "built");
    };
    using gang = new TestGang(1, upload, { keepsCopy: true, setUp });
    gang.write(0, "../venv/config", "mine");
    gang.write(0, "step", "1");
    gang.pass(3_000);
    expect(listStored(gang)).toEqual([".gpumesh-workdir-0/venv/config", "step"]);
    gang.restart(upload);
    expect(gang.files(0, "../venv")).toEqual({ lib: "built", config: "mine" });
  });

  it("gives each node its own copy, and a smaller gang all files", () => {
    using gang = start(2);
    for (const node of [0, 1]) gang.write(node, "../cache/part", `of ${node}`);
    gang.write(1, "../cache/done", "");
    gang.write(0, "step", "1");
    gang.pass(3_000);
    gang.restart();
    expect(gang.files(0, "../cache")).toEqual({ part: "of 0" });
    expect(gang.files(1, "../cache")).toEqual({ part: "of 1", done: "" });
    gang.size = 1;
    for (const step of ["2", "3"]) {
      gang.restart();
      expect(gang.files(0, "../cache")).toEqual({ part: "of 0", done: "" });
      gang.write(0, "step", step);
      gang.pass(3_000);
    }
  });

  it("takes no hard link beside the directory for a new save", () => {
    using gang = start();
    gang.write(0, "model", "1");
    fs.linkSync(gang.path(0, "model"), gang.path(0, "../last"));
    gang.pass(3_000);
    gang.restart(upload);
    expect(gang.files(0, "..")).toMatchObject({ last: "1", "out/model": "1" });
    expect(gang.pass(60_000)).toBe(false);
  });

  it("leaves out what is excluded, in the directory and beside it", () => {
    using gang = new TestGang(1, upload, { keepsCopy: true, exclude: ["/cache", "*.tmp", "data/"] });
    for (const name of ["cache", "a.tmp", "../cache", "../x/a.tmp", "../x/cache", "../data/c", "step"])
      gang.write(0, name, "1");
    fs.rmSync(gang.path(0, "../data/a"));
    gang.pass(3_000);
    gang.restart(upload);
    expect(gang.files(0, "..")).toEqual({ ...UPLOAD, "x/cache": "1", "out/step": "1" });
  });
});

describe("a job that restarts on a fresh copy until its directory has a file", () => {
  function uploadWithDirectory(gang: TestGang): void {
    upload(gang);
    gang.write(0, "pretrained.pt", "uploaded");
  }
  /** Each word writes a file, unless it is named here. Snapshots follow each `;`. */
  const ACTS: Record<string, (gang: TestGang) => void> = {
    mark: (gang) => gang.mark(0),
    mkdir: (gang) => fs.mkdirSync(gang.path(0, "saves")),
    chmod: (gang) => fs.chmodSync(gang.path(0, "pretrained.pt"), 0o600),
    link: (gang) => fs.symlinkSync("../best.pt", gang.path(0, "last")),
    rm: (gang) => fs.rmSync(gang.path(0, "cursor")),
    touch: (gang) => gang.write(0, "done", ""),
    "on-node-1": (gang) => gang.write(1, "shard", "1"),
    restart: (gang) => gang.restart(uploadWithDirectory),
    daemons: (gang) => gang.restartDaemons(),
  };
  function interrupt(script: string): readonly [left: object, found: object] {
    const size = script.includes("node-1") ? 2 : 1;
    using gang = new TestGang(size, uploadWithDirectory, { keepsCopy: true, restartsFresh: true });
    for (const part of script.split("; ")) {
      for (const word of part.split(" ")) (ACTS[word] ?? (() => gang.write(0, word, "written")))(gang);
      gang.pass(60_000);
    }
    const left = gang.files(0, "..");
    gang.restart(uploadWithDirectory);
    return [left, gang.files(0, "..")];
  }

  it.each([
    ["a small cursor, and results beside it", "../results/1 cursor; ../results/2"],
    ["an early best.pt", "../best.pt; last.pt"],
    ["a split that only the first attempt draws", "../split.json; last.pt; restart ../metrics.jsonl"],
    ["an empty file for a cursor", "../results/1 touch"],
    ["a log for a cursor", "../results/1 done.log"],
    ["a link to its save", "../best.pt link"],
    ["a cursor that it has deleted since", "../results/1 cursor; rm; ../results/2"],
    ["an overwritten upload for a save", "../vocab pretrained.pt"],
    ["a marked save beside the directory", "../best.pt mark"],
    ["a daemon that restarts after the save", "../vocab last.pt; daemons ../results/1"],
    ["a save in a later attempt", "../half; restart ../vocab; last.pt"],
    ["a save of another node", "../vocab on-node-1"],
  ])("keeps all its files with %s", (_, script) => {
    const [left, found] = interrupt(script);
    expect(found).toMatchObject(left);
  });

  it.each([
    "../unpacked/1",
    "../unpacked/1; ../unpacked/2 ../best.pt",
    "mkdir; ../unpacked/1",
    "chmod ../unpacked/1",
    "../unpacked/1; restart ../unpacked/1",
  ])("gets its upload after %s", (script) => {
    expect(interrupt(script)[1]).toEqual({ ...UPLOAD, "out/pretrained.pt": "uploaded" });
  });

  it("keeps even its deletions if the directory is the whole copy", () => {
    using gang = new TestGang(1, upload, { keepsCopy: true, restartsFresh: true });
    const uploadHere = (): void => ["a", "b"].forEach((name) => gang.write(0, name, "1"));
    gang.directory = ".";
    gang.restart(uploadHere);
    fs.rmSync(gang.path(0, "a"));
    gang.write(0, "made/file", "");
    fs.rmSync(gang.path(0, "made/file"));
    gang.pass(60_000);
    gang.restart(uploadHere);
    expect(gang.files(0)).toEqual({ b: "1" });
  });
});

describe("a job that resumes from another", () => {
  function train(): TestGang {
    const gang = start();
    for (const name of ["../best.pt", "../runs/log", "../runs/step"]) gang.write(0, name, "beside");
    gang.write(0, "step", "1");
    fs.chmodSync(gang.path(0, "../.env"), 0o600);
    fs.rmSync(gang.path(0, "../train.py"));
    gang.pass(3_000);
    return gang;
  }

  it("gets its new code, and the files that the other has written", () => {
    using gang = train();
    const uploadEdits = () => {
      upload(gang);
      for (const name of [".env", "train.py"]) gang.write(0, `../${name}`, "2");
    };
    gang.restart(uploadEdits, true);
    expect(gang.files(0, "..")).toMatchObject({ ".env": "2", "train.py": "2", "best.pt": "beside" });
  });

  it("keeps the files that its user has changed or added, and builds anew", () => {
    using gang = train();
    for (const name of ["../main.o", "../main"]) gang.write(0, name, "old code");
    fs.chmodSync(gang.path(0, "../main"), 0o755);
    gang.pass(60_000);
    gang.restart(() => ["best.pt", "runs/log"].forEach((name) => gang.write(0, `../${name}`, "2")), true);
    expect(gang.files(0, "..")).toEqual({
      "best.pt": "2",
      "runs/log": "2",
      "runs/step": "beside",
      main: "old code",
      "main.o": "old code",
      "out/step": "1",
    });
    for (const name of ["../main.o", "../main"])
      expect(fs.statSync(gang.path(0, name)).mtimeMs).toBeLessThan(1);
  });

  it.each([
    ["runs", { "runs/step": "1" }],
    ["runs/log/new", { "runs/log/new/step": "1", "runs/step": "beside" }],
    [".", { step: "1", "runs/step": "beside" }],
  ])("may save in %s instead", (directory, files) => {
    using gang = train();
    gang.directory = directory;
    const log = directory === "runs/log/new" ? {} : { "runs/log": "beside" };
    const copy = directory.replaceAll(/\w+/g, "..");
    for (const hasNewCode of [true, false]) {
      gang.restart(undefined, hasNewCode);
      expect(gang.files(0, copy)).toEqual({ "best.pt": "beside", ...log, ...files });
      gang.write(0, "step", "1");
      gang.pass(3_000);
    }
  });

  describe("that has deleted uploaded files", () => {
    const put = (gang: TestGang, path: string, text = "new"): void => gang.write(0, `../${path}`, text);
    const has = (gang: TestGang, path: string): boolean => fs.existsSync(gang.path(0, `../${path}`));
    function uploadMore(gang: TestGang): void {
      upload(gang);
      put(gang, "data/deep/c", "c");
      fs.utimesSync(gang.path(0, "../data/deep/c"), 5, 5);
    }
    function resume(deleted: string, edit: (gang: TestGang) => void = () => undefined): TestGang {
      const gang = new TestGang(1, uploadMore, { keepsCopy: true });
      fs.rmSync(gang.path(0, `../${deleted}`), { recursive: true });
      for (const step of ["1", "2"]) {
        if (step === "2") gang.restart(uploadMore);
        gang.write(0, "step", step);
        gang.pass(3_000);
      }
      gang.restart(() => (uploadMore(gang), edit(gang)), true);
      return gang;
    }

    it.each([
      ["data", "data/new"],
      ["data", "data/deep/new"],
      ["data", "data/other/new"],
      ["data", "data/a"],
      ["data/a", "data/a"],
    ])("keeps what its user has written since: after %s, %s", (deleted, path) => {
      using gang = resume(deleted, (next) => put(next, path));
      expect(gang.files(0, "..")[path]).toBe("new");
    });

    it("keeps a file of the same size that is newer, and a new empty folder", () => {
      using gang = resume("data", (next) => {
        put(next, "data/a", "A");
        fs.mkdirSync(next.path(0, "../data/empty"));
      });
      expect([has(gang, "data/a"), has(gang, "data/empty")]).toEqual([true, true]);
    });

    it("follows no link that has replaced the folder", () => {
      using gang = resume("data", (next) => {
        fs.renameSync(next.path(0, "../data"), next.path(0, "../moved"));
        fs.symlinkSync("moved", next.path(0, "../data"));
      });
      expect(gang.files(0, "..")).toMatchObject({ data: "-> moved", "moved/a": "a" });
    });

    it.each(["data/a", "data/deep", "data"])("deletes %s again, also after a restart", (deleted) => {
      using gang = resume(deleted);
      expect(has(gang, deleted)).toBe(false);
      gang.write(0, "step", "3");
      gang.pass(3_000);
      gang.restart(uploadMore);
      expect([deleted, "data/b", "train.py"].map((path) => has(gang, path))).toEqual([
        false,
        deleted !== "data",
        true,
      ]);
    });

    it("keeps what arrives in the folder after the restore, as a data set does", () => {
      let isResumed = false;
      const setUp = (next: TestGang): void => void (isResumed && put(next, "data/set"));
      using gang = new TestGang(1, upload, { keepsCopy: true, setUp });
      fs.rmSync(gang.path(0, "../data"), { recursive: true });
      gang.write(0, "step", "1");
      gang.pass(3_000);
      isResumed = true;
      gang.restart(upload, true);
      expect(fs.readdirSync(gang.path(0, "../data"))).toEqual(["set"]);
    });

    it("lists the uploads that it has deleted again", () => {
      using gang = resume("data", (next) => put(next, "data/b"));
      expect(gang.deleted).toEqual(["data/a", "data/deep/c"]);
    });

    it("deletes only the old files of a folder that has a new one", () => {
      using gang = resume("data", (next) => put(next, "data/new"));
      expect(fs.readdirSync(gang.path(0, "../data"))).toEqual(["new"]);
    });
  });

  it("gets only the directory unless it keeps its own copy", () => {
    using gang = train();
    gang.keepsCopy = false;
    gang.restart(upload, true);
    expect(gang.files(0, "..")).toEqual({ ...UPLOAD, "out/step": "1" });
  });

  it("shows other users no upload that has only got another mode, also after a restart", () => {
    using gang = train();
    for (const step of ["2", "3"]) {
      expect(listStored(gang)).toContain(".gpumesh-workdir-0/.env");
      expect(listStored(gang, true)).not.toContain(".gpumesh-workdir-0/.env");
      gang.restart(upload);
      gang.write(0, "step", step);
      gang.pass(3_000);
    }
  });
});

describe("a snapshot names", () => {
  it("the topmost entries that the job has written beside the directory, the oldest first", () => {
    using gang = start();
    for (const name of ["../results/a/1", "../data/c", "../__pycache__/a.pyc", "../best.pt", "step"])
      gang.write(0, name, "1");
    fs.rmSync(gang.path(0, "../data/a"));
    gang.pass(3_000);
    expect(gang.captures).toMatchObject([{ ownPaths: ["best.pt", "results", "data/c"] }]);
  });

  it("those in the directory if that is the whole copy", () => {
    using gang = start();
    gang.directory = ".";
    gang.restart(() => gang.write(0, "train.py", "code"));
    gang.write(0, "results/1", "1");
    gang.pass(3_000);
    expect(gang.captures).toMatchObject([{ ownPaths: ["results"] }]);
  });

  it.each([
    ["scores.jsonl", "scores.jsonl"],
    ["../scores.jsonl", "scores.jsonl"],
    ["train.log", ""],
  ])("%s as %j if the job has appended to it since its mark", (path, grownPath) => {
    using gang = start();
    const append = (): void => (gang.awaitTick(), fs.appendFileSync(gang.path(0, path), "row\n"));
    append();
    gang.write(0, "state.pt", "1".repeat(2e6));
    gang.mark(0);
    gang.pass(0);
    expect(gang.captures).toMatchObject([{ grownPath: "" }]);
    append();
    expect(gang.pass(60_000)).toBe(true);
    expect(gang.captures).toMatchObject([{ keepsSave: true, grownPath }]);
  });
});

describe("a change beside the directory", () => {
  it("begins a save while it is a model that is being written", async () => {
    using gang = start();
    gang.pids = [process.pid];
    gang.write(0, "model.pt", "1");
    gang.mark(0);
    gang.pass(0);
    await using _ = await fs.promises.open(gang.path(0, "../best.pt"), "w");
    expect(gang.observe(0).save).toMatchObject({ isBegun: true, begunPath: "best.pt" });
  });

  it("is no save, holds none up, and is stored within a minute", () => {
    using gang = start();
    gang.pass(3_000);
    gang.write(0, "../model.pt", "1");
    expect([gang.pass(3_000), gang.pass(40_000)]).toEqual([false, true]);
    expect(gang.captures).toMatchObject([{ isOnlyBeside: true, newBytes: 0, hasNewWeights: false }]);
    gang.write(0, "step", "1");
    const taken = [1, 2, 3].map((nth) => (gang.write(0, `../sample-${nth}`, "1"), gang.pass(1_000)));
    expect(taken).toEqual([false, false, true]);
    expect(gang.captures).toMatchObject([{ isOnlyBeside: false, newBytes: 1 }]);
  });

  it("is not in the snapshot of an earlier instant", () => {
    using gang = start();
    for (const name of ["step", "../state"]) gang.write(0, name, "1");
    gang.pass(3_000, () => ["../state", "../later"].forEach((name) => gang.write(0, name, "22")));
    gang.restart(upload);
    expect(gang.files(0, "..")).toEqual({ ...UPLOAD, "out/step": "1", state: "1" });
  });

  it("costs no save if the file is too large to be set aside, and leaves its older version", async () => {
    using gang = start();
    gang.write(0, "../table", "1");
    gang.pass(60_000);
    gang.pids = [process.pid];
    await using table = await fs.promises.open(gang.path(0, "../table"), "r+");
    await table.truncate(COPIED_BYTES_MAX + 1);
    gang.write(0, "step", "1");
    expect(gang.pass(3_000)).toBe(true);
    expect(gang.captures).toMatchObject([{ skippedPath: "table" }]);
    gang.restart(upload);
    expect(gang.files(0, "..")).toMatchObject({ "out/step": "1" });
    expect(fs.statSync(gang.path(0, "../table"), { throwIfNoEntry: false })?.size ?? 1).toBe(1);
  });

  it("costs no save if the disk has no space for the file", () => {
    using gang = start();
    for (const name of ["step", "../small", "../huge"]) gang.write(0, name, "1");
    fs.truncateSync(gang.path(0, "../huge"), 1e15);
    expect(gang.pass(3_000)).toBe(true);
    expect(gang.captures).toMatchObject([{ skippedPath: "huge" }]);
    expect(listStored(gang)).toEqual([".gpumesh-workdir-0/small", "step"]);
  });
});

describe("at a mark", () => {
  function markSave(): TestGang {
    const gang = start();
    for (const name of ["step-1.pt", "../state", "../part"]) gang.write(0, name, "1");
    gang.pass(0);
    gang.mark(0);
    return gang;
  }
  const CHANGES = {
    rewritten: (gang: TestGang) => gang.write(0, "../state", "2"),
    deleted: (gang: TestGang) => fs.rmSync(gang.path(0, "../part")),
    "deleted of the upload": (gang: TestGang) => fs.rmSync(gang.path(0, "../data/a")),
  };

  it("a folder that was deleted before it does not count as deleted since", () => {
    using gang = start();
    fs.rmSync(gang.path(0, "../data"), { recursive: true });
    gang.write(0, "step-1.pt", "1");
    gang.mark(0);
    gang.write(0, "step-2.pt", "half");
    expect(gang.pass(0)).toBe(true);
    gang.restart(upload, true);
    expect(fs.existsSync(gang.path(0, "../data"))).toBe(false);
  });

  it("newer files are left out with the next save", () => {
    using gang = markSave();
    const atMark = gang.files(0, "..");
    for (const name of ["../sample", "step-2.pt"]) gang.write(0, name, "2");
    expect(gang.pass(0)).toBe(true);
    gang.restart(upload);
    expect(gang.files(0, "..")).toEqual(atMark);
  });

  it.each(Object.entries(CHANGES))("the later instant is taken if a file was %s since", (_, change) => {
    using gang = markSave();
    gang.write(0, "added", "2");
    change(gang);
    const left = gang.files(0, "..");
    expect(gang.pass(0)).toBe(true);
    gang.restart(upload);
    expect(gang.files(0, "..")).toEqual(left);
  });

  it.each(Object.entries(CHANGES))("no instant is taken if a file was %s and a save begun", (_, change) => {
    using gang = markSave();
    gang.awaitTick();
    change(gang);
    gang.write(0, "step-2.pt", "half");
    expect(gang.pass(0)).toBe(false);
    expect(gang.observe(0).save?.touch).toBe("missed");
  });
});
