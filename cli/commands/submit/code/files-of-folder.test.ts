import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { filesOfFolder, type ListOptions } from "./files-of-folder.ts";
import { packFolder } from "./pack-folder.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gpumesh-code-"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function put(path: string, content: string | Buffer = path): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), content);
}

const names = (below = "", options: ListOptions = {}): readonly string[] =>
  filesOfFolder(join(folder, below), options).files.map(({ path }) => path);
const warnings = (...named: readonly string[]): string =>
  [...filesOfFolder(folder, { named }).warnings].join("\n");

/** Root reads everything, unless it gives up these capabilities. */
function listAsUser(): string {
  const list = "console.log((await import(process.argv[1])).filesOfFolder(process.argv[2]).files)";
  const node = [process.execPath, "-e", list, join(import.meta.dirname, "files-of-folder.ts"), folder];
  const drop = process.geteuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
  return execFileSync("env", [...drop, ...node], { encoding: "utf8", stdio: "pipe" });
}

function git(...words: readonly string[]): void {
  execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@localhost", ...words], {
    cwd: folder,
    stdio: "pipe",
  });
}

it("refuses a folder as soon as it has too many files", () => {
  for (const name of ["a", "b", "c"]) put(name);
  expect(names("", { filesMax: 3 })).toHaveLength(3);
  // A listing that went on would refuse this link.
  symlinkSync("/", join(folder, "d"));
  expect(() => names("", { filesMax: 2 })).toThrow("has more than 2 files");
});

describe("the files of a folder that are uploaded with a job", () => {
  it("lack data folders without a warning, even if they are ignored or link to another disk", () => {
    for (const path of ["images.py", "images/1"]) put(path);
    put(".gpumeshignore", "images/\n");
    symlinkSync("/usr/share", join(folder, "texts"));
    const options = { dataFolders: ["images", "texts"], named: ["images/1"] };
    expect(names("", options)).toEqual([".gpumeshignore", "images.py"]);
    expect(filesOfFolder(folder, options).warnings).toEqual(new Set());
  });

  it("are all files outside a git checkout, except those in .gpumeshignore", () => {
    for (const path of ["train.py", "data/big.bin", "data/small.csv", "runs/1/log"]) put(path);
    put(".gpumeshignore", "runs/\n*.bin\n");
    symlinkSync("data/small.csv", join(folder, "link"));
    expect(names()).toEqual([".gpumeshignore", "data/small.csv", "link", "train.py"]);
  });

  it("are in a git checkout the tracked files and the new ones that git does not ignore", () => {
    git("init", "-q");
    for (const path of ["train.py", "gone.py", "ignored/x", "new file.py"]) put(path);
    put(".gitignore", "ignored/\n");
    git("add", "train.py", "gone.py", ".gitignore");
    git("commit", "-q", "-m", "first");
    rmSync(join(folder, "gone.py"));
    mkdirSync(join(folder, "inner"));
    execFileSync("git", ["init", "-q", "inner"], { cwd: folder });
    put("inner/module.py");
    expect(names()).toEqual([".gitignore", "inner/module.py", "new file.py", "train.py"]);
  });

  it.each([
    ["/etc", "link cannot be uploaded: it is a link to /etc, outside the folder"],
    ["../x", "link cannot be uploaded: it is a link to ../x, which is outside the folder"],
  ])("cannot hold a link to %s", (target, message) => {
    symlinkSync(target, join(folder, "link"));
    expect(names).toThrow(message);
  });

  it("cannot hold a venv, and the advice leaves out all of it", () => {
    for (const path of ["train.py", "tools/.venv/pyvenv.cfg", "tools/.venv/bin/pip"]) put(path);
    symlinkSync("python3", join(folder, "tools/.venv/bin/python"));
    symlinkSync(process.execPath, join(folder, "tools/.venv/bin/python3"));
    expect(names).toThrow(/^tools\/.venv is a venv.* add the line \/tools\/.venv\/ to .*--upload-env/);
    put(".gpumeshignore", "/tools/.venv/\n");
    expect(names()).toContain("train.py");
  });

  it("cannot hold a socket", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(join(folder, "ipc"), resolve));
    try {
      expect(names).toThrow(/^ipc cannot be uploaded: it is neither/);
    } finally {
      server.close();
    }
  });

  it("cannot have a name that is not UTF-8", () => {
    writeFileSync(Buffer.concat([Buffer.from(`${folder}/caf`), Buffer.from([0xe9])]), "");
    expect(names).toThrow("is not valid UTF-8: rename the file");
  });

  it("become a tar file that tar reads, the same each time", async () => {
    const long = `${"deep/".repeat(40)}ünï code.py`;
    put(long, "print(1)");
    put("empty", "");
    symlinkSync("empty", join(folder, "link"));
    mkdirSync(join(folder, "logs"));
    const { files } = filesOfFolder(folder);
    const archive = async (): Promise<Buffer> =>
      Buffer.concat(await Readable.from(packFolder(folder, files)).toArray());
    const packed = await archive();
    expect(packed.equals(await archive())).toBe(true);
    const copy = join(folder, "copy");
    mkdirSync(copy);
    execFileSync("tar", ["-x", "-C", copy], { input: packed });
    expect(readdirSync(join(copy, "logs"))).toEqual([]);
    expect(execFileSync("cat", [join(copy, long)]).toString()).toBe("print(1)");
    expect(execFileSync("readlink", [join(copy, "link")]).toString()).toBe("empty\n");
  });
});

describe("a checkout", () => {
  beforeEach(() => git("init", "-q"));

  it("may have a submodule that was never fetched", () => {
    git("update-index", "--add", "--cacheinfo", `160000,${"1".repeat(40)},lib`);
    mkdirSync(join(folder, "lib"));
    expect(names()).toEqual(["lib"]);
    expect(warnings()).toContain("the submodule lib is empty");
  });

  it("is refused if it has a folder that cannot be read, unless a rule leaves that out", () => {
    put("shards/1/a.bin");
    put("shards/2/a.bin");
    chmodSync(join(folder, "shards/2"), 0);
    expect(listAsUser).toThrow(/shards\/2 cannot be uploaded: it cannot be read.*\.gpumeshignore/);
    put(".gpumeshignore", "shards/2");
    expect(listAsUser()).toContain("shards/1/a.bin");
    chmodSync(join(folder, "shards/2"), 0o700);
  });

  it.each([
    ["pg/*", true],
    ["!*.csv\npg/**\n!other/a.csv", true],
    ["pg/*\n!pg/a.csv", false],
    ["pg/*\n!*.csv", false],
    ["pg/*/", false],
  ])("with %j, goes without an unreadable folder: %s", (rules, isSkipped) => {
    put("pg/a.csv");
    put(".gitignore", rules);
    chmodSync(join(folder, "pg"), 0);
    if (isSkipped) expect(listAsUser()).toContain(".gitignore");
    else expect(listAsUser).toThrow("pg cannot be uploaded");
    chmodSync(join(folder, "pg"), 0o700);
  });

  it("is refused if an unreadable folder has a tracked file, whatever git ignores", () => {
    put("pg/a.csv");
    git("add", ".");
    put(".gitignore", "pg/*");
    chmodSync(join(folder, "pg"), 0);
    expect(listAsUser).toThrow("pg cannot be uploaded");
    chmodSync(join(folder, "pg"), 0o700);
  });

  it("is taken as it is on the disk", () => {
    for (const path of ["file/x", "link/x", "folder"]) put(path);
    git("add", ".");
    for (const path of ["file", "link", "folder"]) rmSync(join(folder, path), { recursive: true });
    for (const path of ["file", "folder/x", "logs/old.log"]) put(path);
    symlinkSync("folder", join(folder, "link"));
    put(".git/info/exclude", "*.log");
    expect(names()).toEqual(["file", "folder/x", "link", "logs"]);
  });

  it("names the rule that excludes a file of the command, and a line that brings it back", () => {
    for (const path of ["data/a/small[1]", "data/a/big", "data/b/big"]) put(path);
    put(".gitignore", ".g*\ndata/\n");
    const warning = warnings("data/a/small[1]");
    expect(warning).toContain(`"data/" (${folder}/.gitignore:2)`);
    put(".gpumeshignore", /add the line (\S+)/.exec(warning)?.[1]);
    expect([names(), warnings("data/a/small[1]")]).toEqual([["data/a/small[1]"], ""]);
  });

  it("has no say in a data set", () => {
    for (const path of ["data/x.bin", "data/sub/y"]) put(path);
    for (const path of [".gitignore", ".gpumeshignore", "data/sub/.gpumeshignore"]) put(path, "*");
    expect(names("data", { isDataSet: true })).toEqual(["sub", "x.bin"]);
  });

  it("of another user is refused with git's advice", () => {
    vi.stubEnv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1");
    vi.stubEnv("GIT_CONFIG_GLOBAL", "/dev/null");
    vi.stubEnv("GIT_CONFIG_NOSYSTEM", "1");
    expect(names).toThrow(`safe.directory ${folder}`);
  });

  describe.each([".gitignore", ".gpumeshignore"])("obeys %s", (file) => {
    it.each([
      ["a byte order mark and CRLF", "\uFEFFkey\r\n.g*\r\n"],
      ["CR", "key\r.g*\r"],
      ["UTF-16", Buffer.from("\uFEFFkey\r\n.g*", "utf16le")],
      ["a comment in Latin-1", Buffer.from("# clé\nkey\n.g*", "latin1")],
    ])("with %s", (_, content) => {
      for (const path of ["key", "t.py"]) put(path);
      put(file, content);
      expect(names()).toEqual(["t.py"]);
    });

    it("or names the line that it cannot read", () => {
      put(file, Buffer.from("a\nclé\n", "latin1"));
      expect(names).toThrow(`${file} is not UTF-8: line 2`);
    });
  });
});

it("warns of white space that keeps a pattern from matching", () => {
  put(".gpumeshignore", "a \nkey\t\n");
  expect(warnings()).toMatch(/^"key\\t" .*:2\) has white space/);
});

describe("a link", () => {
  beforeEach(() => ["p/..x", "blobs/1"].forEach((path) => put(path)));

  it.each(["..x", "../p/..x", "TOP/p/..x", "TOP/alias/..x"])("to %s stays inside the copy", (text) => {
    symlinkSync("p", join(folder, "alias"));
    symlinkSync(text.replace("TOP", folder), join(folder, "p/link"));
    expect(filesOfFolder(join(folder, "alias")).files[1]).toMatchObject({ path: "link", target: "..x" });
  });

  it("leads outside by way of another link", () => {
    symlinkSync(".", join(folder, "p/here"));
    symlinkSync("here/../blobs", join(folder, "p/link"));
    expect(() => names("p")).toThrow(/outside the folder; give --follow-links/);
  });

  it("is followed on request, but not in a circle", () => {
    symlinkSync("../blobs", join(folder, "p/all"));
    symlinkSync("../blobs/1", join(folder, "p/model"));
    expect(filesOfFolder(join(folder, "p"), { followLinks: true }).files.slice(1)).toMatchObject([
      { type: "file", path: "all/1", size: 7 },
      { type: "file", path: "model", size: 7 },
    ]);
    symlinkSync(".", join(folder, "blobs/again"));
    expect(() => names("p", { followLinks: true })).toThrow("contains the link itself");
  });
});

describe("a file that changes", () => {
  it.each(["short", "longer than before"])("before it is read is sent whole: %s", async (text) => {
    put("config.yaml");
    const { files } = filesOfFolder(folder);
    put("config.yaml", text);
    const input = Buffer.concat(await Readable.from(packFolder(folder, files)).toArray());
    expect(execFileSync("tar", ["-xO"], { input }).toString()).toBe(text);
  });

  it("while it is read is named", async () => {
    put("model.pt", Buffer.alloc(8_000_000));
    const pieces = Readable.from(packFolder(folder, filesOfFolder(folder).files));
    await expect(pieces.forEach(() => put("model.pt", ""))).rejects.toThrow(
      "model.pt cannot be read: it changed during the upload",
    );
  });

  it("may grow while it is read, but not be written again with more", async () => {
    const packWhile = (change: () => void): Promise<void> => {
      put("model.pt", Buffer.alloc(8_000_000));
      let count = 0;
      return Readable.from(packFolder(folder, filesOfFolder(folder).files)).forEach(() => {
        if (++count === 3) change();
      });
    };
    await packWhile(() => appendFileSync(join(folder, "model.pt"), "more"));
    await expect(packWhile(() => put("model.pt", Buffer.alloc(9_000_000, 1)))).rejects.toThrow("changed");
  });
});

describe("a data folder of a project", () => {
  beforeEach(() => {
    for (const path of ["1", "a.env", "data/2", "raw/3"]) put(`store/v2/${path}`);
    symlinkSync("store/v2", join(folder, "data"));
  });

  it.each(["data", "data/", "/data/*", "data/**", "*", "store/"])(
    "obeys and names the project's rules, except %s",
    (rule) => {
      put(".gpumeshignore", `*.env\n/data/raw/\n${rule}\n`);
      const listing = filesOfFolder(join(folder, "data"), { isDataSet: true, isInProject: true });
      expect(listing.files.map(({ path }) => path)).toEqual(["1", "data/2"]);
      expect([...listing.warnings].join("\n")).toMatch(/"\*.env" .* out of the data\n.*"\/data\/raw\/"/);
    },
  );

  it("gets a warning while its files are code too", () => {
    const warned = () => [...filesOfFolder(folder, { dataFolders: ["data"] }).warnings].join("\n");
    expect(warned()).toContain("add the line /store/v2/ to");
    put(".gpumeshignore", "/store/v2/");
    expect(warned()).toBe("");
  });
});

it.each(["sets", "/sets/*", "sets/**", "train/"])("the rule %s leaves a nested data folder whole", (rule) => {
  for (const path of ["1", "a.env"]) put(`sets/train/${path}`);
  put(".gpumeshignore", `*.env\n${rule}\n`);
  const { files } = filesOfFolder(join(folder, "sets/train"), { isDataSet: true, isInProject: true });
  expect(files.map(({ path }) => path)).toEqual(["1"]);
});
