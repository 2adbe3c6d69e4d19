import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../../testing/agent.fixture.ts";
import type { PartPlan } from "../part-plan.ts";
import { checkSetupFiles } from "./setup-files.ts";

afterEach(cleanUp);

/** What git, the Hugging Face client and an installation into a venv write differently on each run. */
const TOOLS = `for file in lib/.git/index lib/.git/logs/HEAD lib/.git/objects/pack/RUN.pack .venv/pyvenv.cfg .venv/bin/pip \\
  hf/.cache/huggingface/download/a.metadata .venv/lib/site-packages/a.dist-info/RECORD .venv/lib/site-packages/a.pth
  do mkdir -p $(dirname $file) && echo RUN >$file; done`;

/** Both copies have the upload `a.py`, and the shared one has `model` and a link from the main component's setup. */
const BEFORE = `mkdir -p own/code main/code && echo 1 >own/code/a.py && touch own/code.unpacked &&
  (cd main/code && echo 2 >a.py && echo weights >model && ln -s /main/python python &&
  mkdir bin && echo main >bin/tool && ${TOOLS.replaceAll("RUN", "main")}) && cd own/code &&
  until [ -n "$(touch ../now && find ../now -cnewer ../code.unpacked)" ]; do :; done`;

function checkAfter(setup: string) {
  const folder = temporaryFolder();
  execFileSync("/bin/sh", ["-c", `${BEFORE} && ${setup}`], { cwd: folder });
  const plan = { handle: { dir: join(folder, "own") }, firstDir: join(folder, "main"), setup: {} };
  return checkSetupFiles(plan as PartPlan, new AbortController().signal);
}

it("a lock file that only a sidecar's uv has written calls for uv lock", async () => {
  expect(await checkAfter("touch uv.lock")).toHaveProperty("reason", expect.stringContaining("Run uv lock"));
});

it.each([
  ["true", null],
  ["echo weights >model", null],
  ["mkdir -p x.egg-info build/lib __pycache__ && touch x.egg-info/a build/lib/a __pycache__/a", null],
  [TOOLS.replaceAll("RUN", "own"), null],
  ["mkdir .models && echo reward >.models/a", ".models/a"],
  ["mkdir -p lib/.git/refs && echo other >lib/.git/refs/main", "lib/.git/refs/main"],
  ["mkdir -p .venv/bin && touch .venv/pyvenv.cfg .venv/bin/vllm", ".venv/bin/vllm"],
  ["mkdir bin && echo own >bin/tool", "bin/tool"],
  ["echo other >model", "model"],
  ["echo gen >k.so; echo train >../../main/code/k.so", "k.so"],
  ["echo 3 >>a.py", "a.py"],
  ["mkdir build && touch build/server", "build/server"],
  ["ln -s /own/python python", "python"],
])("a sidecar's setup `%s` would lose the file %s", async (setup, lost) => {
  expect(await checkAfter(setup)).toEqual(
    lost === null
      ? { kind: "prepared" }
      : { kind: "refused", isFinal: true, reason: expect.stringContaining(`"${lost}"`) },
  );
});
