// Needs: root, network namespaces, docker
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ContainerHarness } from "../executor/testing/container-harness.ts";
import { PrivateEngine } from "../executor/testing/engine.fixture.ts";
import { heldOn } from "./open-files.ts";

it("finds the folder where this machine stores what a job writes in its container", async ({
  onTestFinished,
}) => {
  const engine = await PrivateEngine.open();
  onTestFinished(() => engine.close());
  const harness = new ContainerHarness("auto");
  onTestFinished(() => harness.close());
  const part = await harness.openPart();
  const command = harness.shellCommand("task-0", "echo text >/written; echo ready; sleep 1000");
  await harness.startReady(part, command);
  const { layer } = heldOn("", harness.folder(part, "task-0").started()?.command.pid ?? 0);
  expect(readFileSync(join(layer ?? "", "written"), "utf8")).toBe("text\n");
});
