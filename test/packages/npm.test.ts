import { execFile, execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Project } from "../harness/installed-package.ts";
import { repositoryRoot } from "../machine.ts";

const place = mkdtempSync(join(tmpdir(), "gm-packages-"));
const dist = join(place, "dist");

async function makePackages(out: string): Promise<void> {
  const words = ["run", "--silent", "package", "--", "--out", out];
  await promisify(execFile)("npm", words, { cwd: repositoryRoot });
}

/** Makes a git repository with the files of this checkout, committed or not. */
function makeRepository(folder: string): void {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate"];
  const files = execFileSync("git", list, { cwd: repositoryRoot, encoding: "utf8" }).split("\0");
  for (const file of files.filter((file) => file !== ""))
    cpSync(join(repositoryRoot, file), join(folder, file));
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.test"];
  for (const words of [
    ["init", "--quiet"],
    ["add", "--all"],
    [...author, "commit", "--quiet", "-m", "all"],
  ])
    execFileSync("git", words, { cwd: folder });
}

beforeAll(async () => {
  makeRepository(join(place, "repository"));
  await makePackages(dist);
}, 180_000);
afterAll(() => rmSync(place, { recursive: true }));

const { version } = JSON.parse(readFileSync(join(repositoryRoot, "package.json"), "utf8")) as {
  readonly version: string;
};
const gitUrl = `git+file://${join(place, "repository")}`;
const file = join(dist, `gpumesh-${version}.tgz`);

describe("npm installs gpumesh", () => {
  /** Any two of source, place and scripts occur together once. */
  it.each([
    { name: "a git URL", source: gitUrl, flags: [] },
    { name: "a git URL", source: gitUrl, flags: ["--global", "--ignore-scripts"] },
    { name: "the package built here", source: file, flags: ["--ignore-scripts"] },
    { name: "the package built here", source: file, flags: ["--global"] },
  ])("from $name with the flags $flags", async ({ source, flags }) => {
    const dir = mkdtempSync(join(place, "project-"));
    const isGlobal = flags.includes("--global");
    const command = isGlobal ? "global/bin/gpumesh" : "node_modules/.bin/gpumesh";
    const project = new Project(dir, join(dir, command));
    const prefix = isGlobal ? ["--prefix", join(dir, "global")] : [];
    // npm 12 takes git URLs only with this flag. Earlier versions do not know it.
    const common = ["--allow-git=all", "--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"];
    await project.run("npm", "install", ...common, ...flags, ...prefix, source);
    // A program can only import the packages of its own project.
    await project.expectMesh(3, () => (isGlobal ? Promise.resolve() : project.expectClient()));
    rmSync(dir, { recursive: true });
  });
});

it("two builds give equal files, as their checksums say", async () => {
  const again = join(place, "again");
  mkdirSync(again);
  await makePackages(again);
  const sums = readFileSync(join(dist, "SHA256SUMS"), "utf8");
  expect(readFileSync(join(again, "SHA256SUMS"), "utf8")).toBe(sums);
  expect(readdirSync(dist)).toHaveLength(6);
  execFileSync("sha256sum", ["--check", "--strict", "SHA256SUMS"], { cwd: dist });
});
