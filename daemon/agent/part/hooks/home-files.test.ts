import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { makeFileTree } from "../../../../runtime/file-tree.fixture.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { HOME_FILES_NAME } from "../../output/job-files.ts";
import { fullStorage } from "../../testing/job-storage.fixture.ts";
import type { JobStorage } from "../job-storage.ts";
import type { PartPlan } from "../part-plan.ts";
import { keepHomeFiles, markHome } from "./home-files.ts";

const sh = (cwd: string, script: string): string =>
  execFileSync("sh", ["-ec", script], { cwd, encoding: "utf8" });

interface Options {
  readonly attempt?: object;
  readonly setup?: object;
  readonly withSpace?: JobStorage["withSpace"];
  /** The script of a job to which the node is released early. */
  readonly nextJob?: string;
}

/** Begins an attempt beside `root/home`. The result ends it, and lists its files from there. */
async function begin(root: string, name: string, options: Options = {}) {
  const [dir, home] = [join(root, name), join(root, "home")];
  const { attempt = { keepsHomeFiles: true }, setup = { home }, withSpace = fullStorage.withSpace } = options;
  mkdirSync(dir);
  chmodSync(dir, 0o777);
  const context = {
    dataDir: join(home, "mesh"),
    jobsDir: join(home, "scratch/jobs"),
    paths: { home, path: "", rshProgram: "" },
    runAs: undefined,
    storage: { ...fullStorage, withSpace },
  };
  const plan = { handle: { dir }, setup, owner: null } as PartPlan;
  const parts = [{ node: "n1" }];
  const entry = { kind: "started", partIndex: 0, attempt: { parts, ...attempt } } as unknown as AssignedEntry;
  await markHome(context, plan).begin(entry, new AbortController().signal);
  // File times move in ticks.
  sh(
    dir,
    `until touch tick && [ -z "$(find . -type f ! -name tick | while read -r old; do [ tick -nt "$old" ] || echo "$old"; done)" ]; do :; done`,
  );
  return async (fault: unknown = null): Promise<readonly string[]> => {
    const { save, saveBeforeNextJob } = keepHomeFiles(context, plan);
    if (options.nextJob !== undefined) {
      await saveBeforeNextJob?.(entry);
      sh(root, options.nextJob);
    }
    expect([await save?.(entry), await save?.(entry)]).toEqual([fault, fault]);
    const list = `[ ! -d ${HOME_FILES_NAME} ] || find ${HOME_FILES_NAME} ! -type d -printf '%P\\n'`;
    return sh(dir, list).split("\n").filter(Boolean).toSorted();
  };
}

it("keeps what a job has written or moved into its home, except hidden folders and dotfiles", async () => {
  const { root } = makeFileTree({ "home/old": "", "home/edited": "", "home/.cache/hub/weights": "" });
  const [end, endOnPermanentNode] = [await begin(root, "1.1"), await begin(root, "2.1", { attempt: {} })];
  sh(
    join(root, "home"),
    `mkdir -p "runs/a b" runs/.venv; echo >>edited; touch .netrc .cache/hub/more runs/.venv/python runs/.metadata
    touch -d 2001-01-01 "runs/a b/model.pt"; ln -s "a b" runs/latest`,
  );
  expect(await end()).toEqual(["edited", "runs/.metadata", "runs/a b/model.pt", "runs/latest"]);
  expect(await endOnPermanentNode()).toEqual([]);
});

it("does not hand a task's files on to the tasks that begin later", async () => {
  const { root } = makeFileTree({ "home/old": "" });
  const endFirst = await begin(root, "1.1");
  sh(root, "touch home/first");
  const endSecond = await begin(root, "2.1");
  sh(root, "touch home/second");
  expect([await endFirst(), await endSecond()]).toEqual([["first", "second"], ["second"]]);
});

it("reserves space for a copy, which a later job cannot change", async () => {
  const { root } = makeFileTree({ "home/old": "" });
  const withSpace = vi.fn<JobStorage["withSpace"]>(fullStorage.withSpace);
  const end = await begin(root, "1.1", { withSpace });
  sh(root, "echo first >home/model.pt; head -c 1M /dev/urandom >home/weights");
  await end();
  sh(root, "echo second >home/model.pt");
  expect(readFileSync(join(root, "1.1", HOME_FILES_NAME, "model.pt"), "utf8")).toBe("first\n");
  expect(withSpace.mock.lastCall?.[0].bytes).toBeGreaterThan(2 ** 20);
});

it("keeps the files as they were before the node was released to the next job", async () => {
  const { root } = makeFileTree({ "home/old": "" });
  const end = await begin(root, "1.1", { nextJob: "echo second >home/model.pt; touch home/other" });
  sh(root, "echo first >home/model.pt");
  expect(await end()).toEqual(["model.pt"]);
  expect(readFileSync(join(root, "1.1", HOME_FILES_NAME, "model.pt"), "utf8")).toBe("first\n");
});

it("fails a job whose files do not fit, and links them, which is no write for its neighbour", async () => {
  const { root } = makeFileTree({ "home/old": "" });
  const end = await begin(root, "1.1", { withSpace: async () => ({ kind: "refused", reason: "full" }) });
  sh(root, "touch home/model.pt");
  const endNeighbour = await begin(root, "2.1");
  expect(await end(expect.stringMatching(/under ~ .*: full$/))).toEqual(["model.pt"]);
  expect(await endNeighbour()).toEqual([]);
});

it.each([
  ["chmod 555 go/mod", null, ["go/mod/a", "go/mod/b"]],
  ["chmod 000 go/mod/a", expect.stringMatching(/go\/mod\/a.*Permission denied/), ["go/mod/b"]],
  ["chmod 000 go/mod", expect.stringMatching(/go\/mod.*Permission denied/), []],
])("keeps the files that the user can read, and names any other: %s", async (change, fault, kept) => {
  const { root } = makeFileTree({ "home/locked/old": "" });
  const home = join(root, "home");
  onTestFinished(() => void (existsSync(home) && sh(home, "chmod -R u+rwX .")));
  sh(root, "chmod 755 . home; chmod 000 home/locked");
  const user = process.getuid?.() === 0 ? "nobody" : undefined;
  const end = await begin(root, "1.1", { setup: { home, user } });
  sh(home, `umask 022; mkdir -p go/mod; touch go/mod/a go/mod/b; ${change}`);
  expect(await end(fault)).toEqual(kept);
});

it.each([
  ["n1", {}, ["model.pt"]],
  ["n1", { container: {} }, []],
  ["n2", {}, []],
])("keeps the daemon's home without its own folders; a pool made %s, %j", async (node, setup, kept) => {
  const { root } = makeFileTree({ "home/mesh/old": "", "home/scratch/old": "" });
  const end = await begin(root, "1.1", { setup, attempt: { keepsHomeFiles: true, cloudNodes: [node] } });
  sh(root, "touch home/model.pt home/mesh/key home/scratch/code");
  expect(await end()).toEqual(kept);
});
