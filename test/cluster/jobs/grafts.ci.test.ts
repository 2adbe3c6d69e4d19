// Needs: root
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { mayStartIn } from "../../../daemon/executor/may-enter.ts";
import { withGrafts } from "../../../daemon/executor/processes/own-mounts.ts";
import { asUser } from "../../../daemon/executor/run-as.ts";
import { placeholderGuard } from "../../../model/command-line/placeholder.ts";
import { quote } from "../../../model/text/shell-word.ts";
import { whyNot } from "../../machine.ts";

const obstacle = whyNot("root");
let dir: string;

beforeEach((context) => {
  context.skip(obstacle !== undefined, obstacle);
  dir = mkdtempSync(join(tmpdir(), "gpumesh-grafts-"));
  for (const [name, mode] of Object.entries({
    ".": 0o755,
    source: 0o755,
    home: 0o777,
    sticky: 0o1777,
    closed: 0o700,
    scratch: 0o700,
  })) {
    mkdirSync(join(dir, name), { recursive: true });
    chmodSync(join(dir, name), mode);
    writeFileSync(join(dir, name, "file"), `${name}\n`);
  }
  return () => rmSync(dir, { recursive: true });
});

function run(
  targets: readonly string[],
  line: string,
  project?: string,
): { readonly stdout: string; readonly stderr: string } {
  const user = { name: "nobody", uid: 65_534, gid: 65_534, home: join(dir, "home") };
  const mounts = targets.map((target) => ({ source: join(dir, "source"), target: resolve(dir, target) }));
  const words = withGrafts(
    { mounts, scratch: join(dir, "scratch"), project: project && join(dir, project) },
    dir,
    user,
  );
  const command = asUser(user, ["sh", "-c", line]).map(quote);
  const script = [...words, ...command].join(" ");
  return spawnSync("unshare", ["--mount", "sh", "-c", script], { encoding: "utf8" });
}

it("mounts at the root, inside another graft and over an existing folder, and creates no path on the node", () => {
  const top = `/${basename(dir)}`;
  const { stdout } = run([top, `${top}/a/b`, "home"], `cat ${top}/file ${top}/a/b/file home/file; pwd -P`);
  expect(stdout).toBe(`source\nsource\nsource\n${dir}\n`);
  expect(existsSync(top)).toBe(false);
});

it("leads through a folder that is closed to the user, and shows nothing else of it", () => {
  expect(run(["closed/env"], "cat closed/env/file; ls -A closed").stdout).toBe("source\nenv\n");
});

it("keeps new entries of the home, where the user makes the mount point", () => {
  const line = "cd home && mkdir -p out && cat project/env/file >>out/model";
  expect(run(["home/project/env"], line).stderr).toBe("");
  expect(run(["home/project/env"], line).stderr).toBe("");
  expect(readFileSync(join(dir, "home/out/model"), "utf8")).toBe("source\nsource\n");
  expect(readdirSync(join(dir, "home/project/env"))).toEqual([]);
  expect(statSync(join(dir, "home/project")).uid).toBe(65_534);
});

it("keeps new entries of a folder for all users, and of an existing folder in the home", () => {
  run(["home/other"], "mkdir home/.cache");
  const line = "mkdir sticky/results home/.cache/pip && cat sticky/env/file home/.cache/env/file";
  expect(run(["sticky/env", "home/.cache/env"], line).stdout).toBe("source\nsource\n");
  expect(readdirSync(join(dir, "sticky"))).toEqual(["env", "file", "results"]);
  expect(readdirSync(join(dir, "home/.cache"))).toEqual(["env", "pip"]);
});

it("lets root create no folder outside its home and those for all users", () => {
  const mounts = [{ source: join(dir, "source"), target: "/mnt/ada/env" }];
  const words = withGrafts({ mounts, scratch: join(dir, "scratch") }, dir, null).join(" ");
  const script = `mount -t tmpfs -o mode=755 none /mnt && ${words} cat /mnt/ada/env/file; ls -A /mnt`;
  expect(spawnSync("unshare", ["--mount", "sh", "-c", script], { encoding: "utf8" }).stdout).toBe("source\n");
});

it("refuses writes to an invented working directory, and invents none that no mount needs", () => {
  const line = "cat home/project/env/file; mkdir home/out; mkdir -p home/project/runs";
  const { stdout, stderr } = run(["home/project/env"], line, "home/project");
  expect(stdout).toBe("source\n");
  expect(stderr).toMatch(/^mkdir.*runs.*Read-only file system\n$/);
  run(["home/project/env"], "true", "home/project/sub");
  expect(readdirSync(join(dir, "home/project"))).toEqual(["env"]);
});

it("leaves what it creates in a folder for all users open to all", () => {
  run(["sticky/ada/env"], "true");
  expect(statSync(join(dir, "sticky/ada")).mode & 0o1777).toBe(0o1777);
});

it("leaves a working directory writable that the node really has, even an empty one", async () => {
  run(["home/other"], "mkdir home/project");
  expect(await mayStartIn(join(dir, "home/project"), undefined)).toBe(true);
  expect(run(["home/project/env"], "mkdir home/project/runs", "home/project").stderr).toBe("");
  expect(await mayStartIn(join(dir, "home/project"), undefined)).toBe(true);
});

it.each(["new", "dated"])("never takes a %s placeholder for the user's project", async (kind) => {
  const project = join(dir, "home/project");
  const line = `cd '${project}' 2>/dev/null; pwd`;
  const findStart = (): string =>
    spawnSync("sh", ["-c", placeholderGuard(line) + line], { cwd: "/", encoding: "utf8" }).stdout;
  if (kind === "dated") {
    run(["home/other"], "mkdir -p home/project/env && touch -d @2 home/project home/project/env");
    expect([findStart(), await mayStartIn(project, undefined)]).toEqual(["/\n", false]);
  }
  expect(run(["home/project/env"], "mkdir home/project/runs").stderr).toBe("");
  expect([findStart(), await mayStartIn(project, undefined)]).toEqual(["/\n", false]);
  writeFileSync(join(project, "train.py"), "");
  const { stderr } = spawnSync("sh", ["-c", placeholderGuard(line) + line], { encoding: "utf8" });
  expect(stderr).toContain("starts in an empty folder");
  spawnSync("sh", ["-c", stderr.replace(/.*: /, "")]);
  expect([findStart(), await mayStartIn(project, undefined)]).toEqual([`${project}\n`, true]);
});

it("refuses new entries if the user cannot make the mount point, and creates nothing behind a link", () => {
  symlinkSync("../closed/new", join(dir, "home/env"));
  const { stdout, stderr } = run(["home/env"], "cat home/env/file; mkdir home/out");
  expect(stdout).toBe("source\n");
  expect(stderr).toContain("Read-only");
  expect(readdirSync(join(dir, "closed"))).toEqual(["file"]);
});

it("refuses a system folder, also behind a link", () => {
  symlinkSync("/usr/share", join(dir, "link"));
  const { stdout, stderr } = run(["link/env"], "echo ran");
  expect(stdout).toBe("");
  expect(stderr).toMatch(/system folder.*--setup/);
});
