import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, onTestFinished } from "vitest";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { assignedEntry, cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import { Lanes } from "../../artifacts/streams/lanes.ts";
import { decideLastSnapshots } from "../gang/snapshot-policy.ts";
import { WatchedDirectory } from "./watched-directory.ts";

afterEach(cleanUp);

async function watchDirectory(entry: AssignedEntry, runningMs = () => Infinity) {
  const attemptDir = temporaryFolder();
  const [folder, mark, held] = [join(attemptDir, "out"), join(attemptDir, "mark"), join(attemptDir, "held")];
  const place = {
    entry,
    folder,
    mark,
    held,
    attemptDir,
    user: undefined,
    kind: "replicated" as const,
    pids: () => [],
    freeze: async () => undefined,
  };
  mkdirSync(folder);
  const directory = new WatchedDirectory(
    { ...place, runningMs },
    { store: temporaryFolder(), lanes: new Lanes() },
  );
  onTestFinished(() => directory.close());
  await directory.prepare(null, {});
  return { directory, folder, mark };
}

it("a directory whose ranks are frozen is not quiet, because they may be in the middle of a save", async () => {
  let runningMs = Infinity;
  const { directory, folder } = await watchDirectory(await assignedEntry(), () => runningMs);
  writeFileSync(join(folder, "model.pt"), "half of it");
  const quietMs = async (): Promise<number> => (await directory.observe()).quietMs;
  await expect.poll(quietMs, { timeout: 20_000 }).toBeGreaterThan(500);
  runningMs = 0;
  expect(await quietMs()).toBe(0);
  runningMs = 100;
  expect(await quietMs()).toBe(100);
});

const PROMISE = { savesOnNotice: true } as const;
it.each([
  ["saves again", "exit", PROMISE, "model.pt", "exited"],
  ["is killed in a save", "mark", PROMISE, "model.pt", "killed"],
  ["writes a log", "mark", PROMISE, "train.log", "exited"],
  ["flushes an interrupted save", "mark", PROMISE, "half.pt", "exited"],
  ["saves without having promised to", "mark", {}, "model.pt", "exited"],
] as const)(
  "a job that marks in its grace period and then %s resumes from its %s",
  async (_, at, more, file, savers) => {
    const entry = await assignedEntry({ notice: { at: 1, open: ["half.pt"] } });
    const promised = {
      ...entry,
      spec: { ...entry.spec, ...more },
    };
    const { directory, folder, mark } = await watchDirectory(promised);
    writeFileSync(mark, "");
    const path = join(folder, file);
    do writeFileSync(path, "weights");
    while (statSync(path).ctimeMs <= statSync(mark).ctimeMs);
    await directory.ended({ ...promised, savers });
    const nodes = [await directory.observe()];
    const { atMark, atExit } = decideLastSnapshots({
      automatic: true,
      nodes,
      taken: [],
      pendingMs: 0,
      staleMs: 0,
    });
    expect([atMark, atExit].flatMap((snapshot) => snapshot?.declaredBy ?? [])).toEqual([at]);
  },
);
