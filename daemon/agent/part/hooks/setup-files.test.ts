import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../../testing/agent.fixture.ts";
import type { PartPlan } from "../part-plan.ts";
import { checkSetupFiles } from "./setup-files.ts";

afterEach(cleanUp);

/** Both copies have the upload `a.py`, and the shared one has `model` and a link from the main component's setup. */
const BEFORE = `mkdir -p own/code main/code && echo 1 >own/code/a.py && touch own/code.unpacked &&
  (cd main/code && echo 2 >a.py && echo weights >model && ln -s /main/python python) && cd own/code &&
  until [ -n "$(touch ../now && find ../now -cnewer ../code.unpacked)" ]; do :; done`;

it.each([
  ["true", null],
  ["echo weights >model", null],
  ["mkdir -p x.egg-info build/lib __pycache__ && touch x.egg-info/a build/lib/a __pycache__/a", null],
  ["echo other >model", "model"],
  ["echo 3 >>a.py", "a.py"],
  ["mkdir build && touch build/server", "build/server"],
  ["ln -s /own/python python", "python"],
])("a sidecar's setup `%s` would lose the file %s", async (setup, lost) => {
  const folder = temporaryFolder();
  execFileSync("/bin/sh", ["-c", `${BEFORE} && ${setup}`], { cwd: folder });
  const plan = { handle: { dir: join(folder, "own") }, firstDir: join(folder, "main"), setup: {} };
  expect(await checkSetupFiles(plan as PartPlan, new AbortController().signal)).toEqual(
    lost === null
      ? { kind: "prepared" }
      : { kind: "refused", isFinal: true, reason: expect.stringContaining(`"${lost}"`) },
  );
});
