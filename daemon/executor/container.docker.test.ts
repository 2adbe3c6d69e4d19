// Needs: root, network namespaces, docker
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Docker from "dockerode";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ContainerHarness } from "./testing/container-harness.ts";
import { PrivateEngine } from "./testing/engine.fixture.ts";
import { testExecutorContract } from "./testing/executor-contract.ts";
import { testProcessExecutor } from "./testing/process-executor-suite.ts";

let engine: PrivateEngine;
beforeAll(async () => {
  engine = await PrivateEngine.open();
});
afterAll(() => engine?.close());

testProcessExecutor(() => new ContainerHarness("auto"));
testExecutorContract("the executor, with containers,", async () => new ContainerHarness("auto"));

it("names the limit when a command in a container was out of memory", async (context) => {
  const harness = new ContainerHarness("auto");
  context.onTestFinished(() => harness.close());
  if (!harness.executor.capabilities.limits.includes("memory"))
    context.skip("no control group limits memory here");
  const part = await harness.openPart({ limits: { memoryMiB: 32 } });
  const greedy = "head -c 200000000 /dev/zero | tail -c 199999999 >/dev/null";
  await harness.executor.start(part, harness.shellCommand("task-0", greedy));
  const reason = "out of memory: the job's limit is 32 MiB per node";
  expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 137, reason });
  expect(harness.executor.limitsReached(part)).toEqual([reason]);
});

it("lets a command of any user read a file of the node, but not change it", async (context) => {
  const harness = new ContainerHarness("auto");
  context.onTestFinished(() => harness.close());
  const folder = mkdtempSync("/opt/gpumesh-");
  context.onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const file = join(folder, "topo.xml");
  writeFileSync(file, "topology");
  for (const user of [undefined, "nobody"]) {
    const part = await harness.openPart({
      user,
      container: { image: "small", folders: [], files: [file], gpus: [] },
    });
    const script = `read -r text <${file}; [ "$text" = topology ] || exit 1; (echo x >${file}) 2>/dev/null && exit 2; exit 0`;
    await harness.executor.start(part, harness.shellCommand("task-0", script));
    expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 0 });
  }
  expect(readFileSync(file, "utf8")).toBe("topology");
});

it("removes the container of a forgotten part, also if the engine is down at first", async (context) => {
  const harness = new ContainerHarness("auto");
  context.onTestFinished(() => harness.close());
  const { executor } = harness;
  const [first, second] = [harness.newPart(), { ...harness.newPart(), id: "99.9" }];
  const filters = { name: [`${harness.options.cgroupBaseName}-`] };
  const left = async (): Promise<number> =>
    (await new Docker().listContainers({ all: true, filters })).length;
  for (const part of [first, second]) await executor.openPart(part);
  for (const part of [first, second]) await executor.endPart(part, 0);
  expect(await left()).toBe(2);
  await engine.stop();
  await executor.forgetPart(first);
  await engine.start();
  await expect.poll(left, { timeout: 60_000 }).toBe(1);
  await executor.forgetPart(second);
  await expect.poll(left).toBe(0);
});

it("lets root use the devices that it was given, but make no others", async (context) => {
  const harness = new ContainerHarness("auto");
  context.onTestFinished(() => harness.close());
  // Outside the folders that the container has anyway.
  const folder = mkdtempSync("/var/tmp/gpumesh-");
  context.onTestFinished(() => rmSync(folder, { recursive: true }));
  const device = join(folder, "gdrdrv");
  execFileSync("mknod", [device, "c", "1", "3"]);
  const part = await harness.openPart({
    container: { image: "small", folders: [], devices: [device], gpus: [] },
  });
  const command = harness.shellCommand("task-0", `test -c ${device} && mknod /dev/nvidia1 c 1 3 2>&1`);
  await harness.executor.start(part, command);
  await harness.executor.wait(part, "task-0");
  expect(harness.output(command)).toContain("Operation not permitted");
});

it("adds its user to no passwd file that is mounted from the node", async (context) => {
  const harness = new ContainerHarness("auto");
  context.onTestFinished(() => harness.close());
  const source = join(harness.root, "passwd");
  writeFileSync(source, "");
  const mounts = [{ source, target: "/etc/passwd", readOnly: false }];
  await harness.openPart({ user: "nobody", container: { image: "small", folders: [], mounts, gpus: [] } });
  expect(readFileSync(source, "utf8")).toBe("");
});
