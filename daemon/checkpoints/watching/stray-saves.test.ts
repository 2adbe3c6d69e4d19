import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import { findStraySave } from "./stray-saves.ts";

afterEach(cleanUp);

it("warns of weights beside the checkpoint directory only while that has none", async () => {
  const attemptDir = temporaryFolder();
  const folder = join(attemptDir, "code/out");
  const place = { entry: { job: 7, spec: { checkpoint: { path: "out" } } }, attemptDir, folder, user: null };
  const find = () => findStraySave(place as never, 0);
  mkdirSync(join(attemptDir, "code"));
  writeFileSync(join(attemptDir, "code/model.pt"), "weights");
  expect(await find()).toContain("model.pt");
  expect(await find()).toMatch(/: gpumesh job rerun 7 --cancel --checkpoint \.$/);
  expect(await findStraySave(place as never, 0, 1_000)).toBe("");
  mkdirSync(folder);
  writeFileSync(join(folder, "train.log"), "step 1");
  expect(await find()).toContain("model.pt");
  writeFileSync(join(folder, "__0_0.distcp"), "weights");
  expect(await find()).toBe("");
});

it("says that a restart would lose them while the directory has no file", async () => {
  const attemptDir = temporaryFolder();
  const folder = join(attemptDir, "code/out");
  const spec = { checkpoint: { path: "out" }, keepsCopy: true, restartsFresh: true };
  const place = { entry: { job: 7, spec, attempt: {} }, attemptDir, folder, user: null };
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(attemptDir, "code/model.pt"), "weights");
  expect(await findStraySave(place as never, 0)).toContain("a restart would lose");
  writeFileSync(join(folder, "cursor"), "1");
  expect(await findStraySave(place as never, 0)).toContain("does not count as a save");
});
