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
import { mayEnter } from "../../../daemon/executor/may-enter.ts";
import { withGrafts } from "../../../daemon/executor/processes/own-mounts.ts";
import { asUser } from "../../../daemon/executor/run-as.ts";
import { placeholderGuard } from "../../../scheduler/model/command-line/placeholder.ts";
import { quote } from "../../../scheduler/model/text/shell-word.ts";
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

/** `layout` changes the node's mounts, for this run only. */
function run(
  targets: readonly string[],
  line: string,
  layout = ":",
): { readonly stdout: string; readonly stderr: string } {
  const user = { name: "nobody", uid: 65_534, gid: 65_534, home: join(dir, "home") };
  const mounts = targets.map((target) => ({ source: join(dir, "source"), target: resolve(dir, target) }));
  const words = withGrafts({ mounts, scratch: join(dir, "scratch") }, dir, user);
  const command = asUser(user, ["sh", "-c", line]).map(quote);
  const script = `${layout} && ${[...words, ...command].join(" ")}`;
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

it("leaves /tmp writable", () => {
  const target = `/tmp/${basename(dir)}-env`;
  expect(run([target], `mkdir ${target}-cache && cat ${target}/file`).stdout).toBe("source\n");
});

it("leaves no mount point in another folder for all users, and refuses new entries instead of losing them", () => {
  const { stdout, stderr } = run(["sticky/env"], "cat sticky/env/file && mkdir sticky/results");
  expect(stdout).toBe("source\n");
  expect(stderr).toContain("Read-only file system");
  expect(readdirSync(join(dir, "sticky"))).toEqual(["file"]);
});

it("refuses new entries in a folder that is also mounted at /var/tmp", () => {
  const { stderr } = run(["sticky/env"], "mkdir sticky/results", `mount --bind ${dir}/sticky /var/tmp`);
  expect(stderr).toContain("Read-only file system");
});

it("does not take the way to a mount point for the user's project, until it has files", async () => {
  const line = `cd '${dir}/home/project' 2>/dev/null; pwd`;
  const findStart = (): string =>
    spawnSync("sh", ["-c", placeholderGuard(line) + line], { cwd: "/", encoding: "utf8" }).stdout;
  run(["home/project/env"], "true");
  expect(findStart()).toBe("/\n");
  expect(await mayEnter(join(dir, "home/project"), undefined)).toBe(false);
  writeFileSync(join(dir, "home/project/train.py"), "");
  expect(findStart()).toBe(`${dir}/home/project\n`);
  expect(await mayEnter(join(dir, "home/project"), undefined)).toBe(true);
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
