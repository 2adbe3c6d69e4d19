import { assert, expect, it } from "vitest";
import { CALLERS } from "./callers.ts";
import { Scene } from "./scene.ts";

const REPLICATED = { checkpoint: "out" };
const shared = (path: string, workingDirectory?: string) => ({
  checkpoint: { path, shared: true },
  workingDirectory,
});

it.each([
  [REPLICATED, { checkpoint: "other" }, "accepted"],
  [REPLICATED, shared("out", "/a"), "cannot be restored into /a/out"],
  [REPLICATED, shared("/a/out"), "cannot be restored into /a/out"],
  [shared("out", "/a"), shared("/a/out/", "/b"), "accepted"],
  [shared("out", "/a"), shared("$HOME/out"), "cannot continue unless $HOME/out"],
  [shared("out", "/a"), shared("out", "/b"), "is not copied to /b/out"],
  [shared("out", "/a"), REPLICATED, "cannot continue unless out"],
])("a resume of %j as %j: %s", async (source, next, outcome) => {
  const [owner] = CALLERS;
  assert(owner);
  const scene = await Scene.open(owner, { job: {}, says: /./ });
  const resumeFrom = await scene.end(await scene.storeJob({ ...scene.job, ...source }));
  const jobFile = JSON.stringify({ ...scene.job, ...next, savesOnNotice: true, resumeFrom });
  expect(
    await scene.call("SubmitJob", { jobFile }).then(
      (reply) => (reply as { warning?: string }).warning || "accepted",
      (error: unknown) => String(error),
    ),
  ).toContain(outcome);
});
