import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import { sharedData } from "../machine.ts";
import { DATA_SOURCES, PREPARED_DATA, type DataSource } from "./data-sources.ts";

/**
 * Makes the folder `target` with the files of all sources, or not at all. A folder that exists stays as it is.
 *
 * @param server the URL below which git finds the repositories
 */
export function fetchData(
  sources: readonly DataSource[],
  server: string,
  target: string,
): "fetched" | "exists" {
  if (existsSync(target)) return "exists";
  mkdirSync(dirname(target), { recursive: true });
  const work = mkdtempSync(`${target}.partial-`);
  try {
    const draft = join(work, "data");
    for (const source of sources) copySource(source, server, mkdtempSync(join(work, "git-")), draft);
    renameSync(draft, target);
    return "fetched";
  } finally {
    rmSync(work, { recursive: true });
  }
}

function copySource(
  { repository, commit, copies }: DataSource,
  server: string,
  gitDir: string,
  draft: string,
): void {
  const env = { ...process.env, GIT_DIR: gitDir, GIT_TERMINAL_PROMPT: "0" };
  const git = (...args: readonly string[]): Buffer =>
    execFileSync("git", args, { env, stdio: "pipe", maxBuffer: Infinity });
  try {
    git("init", "--bare");
    git("remote", "add", "origin", `${server}/${repository}`);
    // A source can have more than 1 GB. With the filter, git downloads a file only when cat-file reads it.
    git("fetch", "--depth=1", "--filter=blob:none", "origin", commit);
    for (const [folder, glob, prefix] of copies) {
      const listing = git("ls-tree", "-rz", "--name-only", `${commit}:${folder}`).toString();
      const files = listing.split("\0").filter((file) => matchesGlob(file, glob));
      if (files.length === 0) throw new Error(`no file matches ${join(folder, glob)}`);
      for (const file of files) {
        const copy = join(draft, prefix + file);
        mkdirSync(dirname(copy), { recursive: true });
        writeFileSync(copy, git("cat-file", "blob", `${commit}:${join(folder, file)}`));
      }
    }
  } catch (cause) {
    throw new Error(`cannot fetch ${repository} at ${commit}: ${errorMessage(cause)}`, { cause });
  }
}

if (import.meta.main) {
  const outcome = fetchData(DATA_SOURCES, "https://github.com", sharedData);
  if (outcome === "exists") {
    console.log(
      `${sharedData} exists, so nothing was fetched. To fetch the data again, move that folder away.`,
    );
  } else {
    console.log(`Fetched the files of ${DATA_SOURCES.length} repositories into ${sharedData}.`);
    console.log(`These parts cannot be fetched, so their tests are skipped: ${PREPARED_DATA.join(", ")}.`);
  }
}
