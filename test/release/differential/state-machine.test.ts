// Needs: release
// Covers: state, model, migration, daemon/state-store
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { repositoryRoot } from "../../machine.ts";
import type { Edit } from "../../sim/mutants/mutant.ts";
import { installRelease, LAST_RELEASE } from "../release.ts";
import { findDivergence, type Divergence } from "./compare.ts";
import {
  drawHistories,
  findAcceptedKinds,
  inPresentFormat,
  type History,
  type Machine,
  type Release,
} from "./histories.ts";
import { loadSources } from "./load-sources.ts";
import { PLANTED_CHANGES, REWORDED_REASON } from "./planted-changes.ts";
import { recordUnitTests } from "./unit-tests.ts";

const SEED = Number(process.env["DIFFERENTIAL_SEED"] ?? 1);
const HISTORIES = Number(process.env["DIFFERENTIAL_HISTORIES"] ?? 25);
const MACHINE = "daemon/state-store/migrating-state.ts";
/** The release ends when the format rises above its own, but its commands must mean the same afterwards. */
const WITHOUT_FORMAT_LIMIT: Edit = {
  file: "daemon/state-store/replicated-state.ts",
  find: "if (format > FORMAT)",
  put: "if (false)",
};

let released: Release;
let histories: Readonly<Record<"recorded" | "random", readonly History[]>>;

beforeAll(async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "gm-release-"));
  const checkout = join(scratch.path, LAST_RELEASE);
  installRelease(checkout, LAST_RELEASE);
  const files = [MACHINE, "state/testing/history.fixture.ts"];
  released = await loadSources(checkout, files, [WITHOUT_FORMAT_LIMIT]);
  histories = {
    recorded: (await recordUnitTests(checkout, SEED)).map(inPresentFormat),
    random: await drawHistories(released, SEED, HISTORIES),
  };
});

it("each command in the last release's unit tests does what it did there", async () => {
  expect(await compareWith([], histories.recorded)).toBeNull();
});

it("each command of the last release does what it did there, in a mesh that began with any format", async () => {
  expect(await compareWith([], histories.random)).toBeNull();
});

it("the last release accepts each of its commands somewhere in the histories", () => {
  const missing = new Set<string>(released.COMMAND_KINDS);
  for (const history of [...histories.random, ...histories.recorded]) {
    if (!history.some(({ kind }) => missing.has(kind))) continue;
    for (const kind of findAcceptedKinds(released, history)) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
});

it("a reason may be reworded", async () => {
  expect(await compareWith([REWORDED_REASON], histories.random.slice(0, 10))).toBeNull();
});

it.each(PLANTED_CHANGES)("finds the planted change that $what", async ({ edit, foundIn, key }) => {
  expect((await compareWith([edit], histories[foundIn]))?.key).toMatch(key);
});

async function compareWith(edits: readonly Edit[], logs: readonly History[]): Promise<Divergence | null> {
  const present = await loadSources<Machine>(repositoryRoot, [MACHINE], edits);
  return findDivergence(released, present, logs);
}
