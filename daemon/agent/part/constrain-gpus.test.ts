import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Attempt } from "../../../model/job/job.ts";
import { canMount, mountsPropagate } from "../../executor/processes/own-mounts.ts";
import { ProcessHarness } from "../../executor/testing/process-executor-harness.ts";
import { assignedEntry, gpu, jobSpec } from "../testing/agent.fixture.ts";
import { constrainGpus } from "./constrain-gpus.ts";

describe.skipIf(!canMount())("a job with one of three GPUs (as root that can mount)", () => {
  // Minor numbers need not follow the indexes.
  const gpus = [0, 1, 2].map((index) => ({ ...gpu(index), minorNumber: 2 - index }));
  let harness: ProcessHarness;
  let prefix: string;
  beforeEach((context) => {
    harness = new ProcessHarness("auto");
    chmodSync(harness.root, 0o755);
    prefix = join(harness.root, "nvidia");
    try {
      for (const { index } of gpus) execFileSync("mknod", ["-m", "666", `${prefix}${index}`, "c", "1", "3"]);
      readFileSync(`${prefix}0`);
    } catch {
      context.skip("the temporary folder cannot have device files");
    }
  });
  afterEach(() => harness.close());

  /** MIG-a1 is compute instance 1 of GPU instance a. */
  const migFiles = (uuid: string) =>
    uuid.startsWith("MIG-") ? [uuid.slice(0, -1), uuid].map((name) => join(harness.root, name)) : undefined;

  async function plan(
    more: Partial<Attempt>,
    known = gpus,
    own = ["GPU-2"],
    spec = jobSpec(1),
  ): Promise<ReturnType<typeof constrainGpus>> {
    const entry = await assignedEntry({ spec });
    const parts = entry.attempt.parts.map((part) => ({ ...part, gpus: own, gpuIndexes: [2] }));
    return constrainGpus(
      { ...entry, attempt: { ...entry.attempt, parts, ...more } },
      known,
      migFiles,
      prefix,
    );
  }

  it.each(["root", "nobody"])("can open only that one as %s, and knows it as number 0", async (user) => {
    const { deniedDevices, attempt } = await plan({});
    expect(attempt.parts[0]?.gpuIndexes).toEqual([0]);
    const part = await harness.openPart({ user, deniedDevices });
    const command = {
      ...harness.shellCommand("task-0", "for file in nvidia?; do cat $file && echo $file; done"),
      stdoutPath: join(part.dir, "out"),
      stderrPath: join(part.dir, "err"),
    };
    await harness.executor.start(part, command);
    await harness.executor.wait(part, command.name);
    expect(harness.output(command)).toBe("nvidia0\n");
    expect(readFileSync(`${prefix}1`, "utf8")).toBe("");
  });

  it("cannot open a lost GPU that the daemon has never seen", async () => {
    const { deniedDevices } = await plan({}, gpus.slice(1));
    expect(deniedDevices.toSorted()).toEqual([`${prefix}1`, `${prefix}2`]);
  });

  it("keeps the GPU instance that its MIG device shares, and no file of a neighbour", async () => {
    const mig = ["MIG-a1", "MIG-a2", "MIG-b1"].map((uuid) => ({
      uuid,
      profile: "1c.3g.20gb",
      memoryMiB: null,
    }));
    for (const path of mig.flatMap(({ uuid }) => migFiles(uuid) ?? [])) writeFileSync(path, "");
    const { deniedDevices } = await plan({}, [{ ...gpu(2), minorNumber: 0, mig }], ["MIG-a1"]);
    expect(deniedDevices.map((path) => basename(path)).join(" ")).toBe("nvidia1 nvidia2 MIG-a2 MIG-b MIG-b1");
  });

  it("cannot open a lost GPU even if its pool leaves the others open", async () => {
    const known = gpus.map((one) => (one.index === 0 ? { ...one, isLost: true as const } : one));
    const open = { pool: { version: 1, constrainGpus: false } } as const;
    const two = ["GPU-1", "GPU-2"];
    expect(await plan(open, known, two)).toMatchObject({
      deniedDevices: [`${prefix}${known[0]?.minorNumber}`],
      refusal: null,
    });
    expect((await plan({}, known, two)).refusal).toBeNull();
  });

  it.skipIf(mountsPropagate())(
    "is refused if it has several GPUs, and a lost one cannot be hidden",
    async () => {
      const known = gpus.map((one) => (one.index === 0 ? { ...one, isLost: true as const } : one));
      // A mount namespace would hide what a preparation mounts.
      const spec = { ...jobSpec(1), preparation: "true" };
      expect((await plan({}, known, ["GPU-1", "GPU-2"], spec)).refusal).toContain("cannot be hidden");
      expect((await plan({}, known, ["GPU-2"], spec)).refusal).toBeNull();
    },
  );

  it("keeps all files and the node's numbers if its pool says so", async () => {
    const { deniedDevices, attempt } = await plan({ pool: { version: 1, constrainGpus: false } });
    expect([deniedDevices, attempt.parts[0]?.gpuIndexes]).toEqual([[], [2]]);
  });
});
