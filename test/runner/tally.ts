import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { Tally } from "./summary.ts";

/** The long stage writes this page, and must not outdate its own tally by that. */
const WRITTEN_BY_TESTS = "docs/reference/compatibility.md";

const TallyFile = z.object({ source: z.string(), tally: Tally });

/** The commit of a checkout. If there are uncommitted changes, a plus sign and their digest follow. */
export function describeSource(checkout: string): string {
  const git = (...words: readonly string[]): string =>
    execFileSync("git", words, { cwd: checkout, encoding: "utf8", maxBuffer: Infinity });
  const commit = git("rev-parse", "--short=12", "HEAD").trim();
  const diff = git("diff", "--binary", "--no-ext-diff", "HEAD", "--", `:!${WRITTEN_BY_TESTS}`);
  const newPaths = git("ls-files", "-z", "--others", "--exclude-standard").split("\0").slice(0, -1);
  if (diff === "" && newPaths.length === 0) return commit;

  const digest = createHash("sha256").update(diff);
  for (const path of newPaths) {
    const file = join(checkout, path);
    digest.update(`\0${path}\0`);
    if (lstatSync(file).isFile()) digest.update(readFileSync(file));
  }
  return `${commit}+${digest.digest("hex").slice(0, 12)}`;
}

/** Empty if nothing was written yet. Undefined if the file is not a tally of this source. */
export function readTally(file: string, source: string): Tally | undefined {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  if (text === "") return {};
  const stored = TallyFile.safeParse(JSON.parse(text)).data;
  return stored?.source === source ? stored.tally : undefined;
}

export function writeTally(file: string, source: string, tally: Tally): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ source, tally }));
}
