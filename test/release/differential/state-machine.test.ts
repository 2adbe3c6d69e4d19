// Needs: release
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { repositoryRoot } from "../../machine.ts";
import type { Edit } from "../../sim/mutants/mutant.ts";
import { installRelease, LAST_RELEASE } from "../release.ts";
import { findDivergence, type Divergence } from "./compare.ts";
import { drawHistories, type History, type Machine, type Release } from "./histories.ts";
import { loadSources } from "./load-sources.ts";
import { PLANTED_CHANGES, REWORDED_REASON } from "./planted-changes.ts";

const SEED = Number(process.env["DIFFERENTIAL_SEED"] ?? 1);
const HISTORIES = Number(process.env["DIFFERENTIAL_HISTORIES"] ?? 100);
const MACHINE = "daemon/state-store/migrating-state.ts";
/** The release ends when the format rises above its own, but its commands must mean the same afterwards. */
const WITHOUT_FORMAT_LIMIT: Edit = {
  file: "daemon/state-store/replicated-state.ts",
  find: "if (format > FORMAT)",
  put: "if (false)",
};

let released: Release;
let histories: readonly History[];

beforeAll(async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "gm-release-"));
  const checkout = join(scratch.path, LAST_RELEASE);
  installRelease(checkout, LAST_RELEASE);
  const files = [MACHINE, "state/testing/history.fixture.ts"];
  released = await loadSources(checkout, files, [WITHOUT_FORMAT_LIMIT]);
  histories = await drawHistories(released, SEED, HISTORIES);
});

it("each command of the last release does what it did there, in a mesh that began with any format", async () => {
  expect(await compareWith([])).toBeNull();
});

it("the last release accepts each of its commands somewhere in the histories", () => {
  const accepted = new Set(
    histories.flat().flatMap(({ command, isAccepted }) => (isAccepted ? command.kind : [])),
  );
  expect(released.COMMAND_KINDS.filter((kind) => !accepted.has(kind))).toEqual([]);
});

it("a reason may be reworded", async () => {
  expect(await compareWith([REWORDED_REASON], histories.slice(0, 20))).toBeNull();
});

it.each(PLANTED_CHANGES)("finds the planted change that $what", async ({ edit, key }) => {
  expect((await compareWith([edit]))?.key).toMatch(key);
});

async function compareWith(edits: readonly Edit[], logs = histories): Promise<Divergence | null> {
  const present = await loadSources<Machine>(repositoryRoot, [MACHINE], edits);
  return findDivergence(released, present, logs);
}
