// Needs: root, network namespaces, docker
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ContainerHarness } from "../../daemon/executor/testing/container-harness.ts";
import { openCdiEngine } from "./cdi-engine.ts";

it("gives a container only its own GPUs of a CDI file", async ({ onTestFinished }) => {
  const folder = mkdtempSync("/var/tmp/gpumesh-cdi-");
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const devices = [0, 1].map((index) => ({
    name: `GPU-${index}`,
    containerEdits: { deviceNodes: [{ path: `/dev/nvidia${index}`, hostPath: "/dev/null" }] },
  }));
  writeFileSync(
    join(folder, "nvidia.json"),
    JSON.stringify({ cdiVersion: "0.5.0", kind: "nvidia.com/gpu", devices }),
  );
  const engine = await openCdiEngine(folder);
  onTestFinished(() => engine.close());
  const harness = new ContainerHarness("auto");
  onTestFinished(() => harness.close());

  const part = await harness.openPart({ container: { image: "small", folders: [], gpus: ["GPU-1"] } });
  // NVIDIA's libraries create missing device files, unless the CDI file of a toolkit from 1.18 on forbids it.
  const script = "mknod /dev/nvidia0 c 1 3 2>/dev/null; cat /dev/nvidia1 && echo /dev/nvidia*";
  const command = harness.shellCommand("task-0", script);
  await harness.executor.start(part, command);
  await harness.executor.wait(part, "task-0");
  expect(harness.output(command)).toBe("/dev/nvidia1\n");
});
