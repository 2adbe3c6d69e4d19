// Needs: root, network namespaces, nvidia, gcc
import { afterAll, beforeAll, expect, it } from "vitest";
import { findStacks } from "../../cli/commands/job/stacks.ts";
import { addContributor, type Contributor, restrictToVideo } from "./contributor.ts";
import { type GpuMesh, startGpuMesh } from "./gpu-mesh.ts";

const RUN = "run --no-upload --workdir /";

let on: GpuMesh;
let bob: Contributor;
beforeAll(async () => {
  on = await startGpuMesh({
    nodes: 1,
    gpus: 3,
    prepare: (host) => {
      host.split();
      restrictToVideo(host);
      host.run("mknod -m 660 /dev/video0 c 1 3; chgrp video /dev/video0");
    },
  });
  bob = await addContributor(on);
});
afterAll(() => on?.stop());

it("a contributor gets the group video only with a GPU, and not its camera", async () => {
  const output = await bob(`${RUN} --gpus 1`, "nvidia-smi -L && ! cat /dev/video0 2>&1");
  expect(output.match(/UUID: GPU-/g)).toHaveLength(1);
  expect(output).toContain("/dev/video0: Permission denied");
  expect(await bob(`${RUN} --gpus 0`, "id -Gn")).toMatch(/^bob$/m);
});

it("two jobs on one GPU each find only their own MIG device, and their stacks name that GPU", async () => {
  const start = async () => Number.parseInt(await bob(`${RUN} -d --gpu 3g.20gb`, "sleep infinity"));
  const devices = new Set();
  for (const id of [await start(), await start()]) {
    const job = await on.mesh.inState(id, "running");
    const output = await bob(`job exec ${id}`, "echo $CUDA_VISIBLE_DEVICES; nvidia-smi -L");
    const [given, ...listed] = output.match(/MIG-[\w-]+/g) ?? [];
    expect(listed).toEqual([given]);
    devices.add(given);
    const [found] = await findStacks(on.mesh.client, job);
    expect(found?.stacks).toMatch(/^GPU 0: a MIG device; the whole GPU takes /);
  }
  expect(devices.size).toBe(2);
});

it("a job whose GPU is lost while the daemon is down starts again on a good one", async () => {
  const { mesh } = on;
  const script = "echo $GPUMESH_GPU_INDEXES; [ $GPUMESH_ATTEMPT != 1 ] || sleep infinity";
  const id = await mesh.submit({ gpusPerNode: 1, customToolkitSettings: { commandLine: script } });
  await mesh.inState(id, "running");
  await mesh.until(async () => (await mesh.log(id)) !== "", "the job names its GPU");
  const lost = Number(await mesh.log(id));
  await mesh.daemon("n1").kill();
  on.host(1).set(lost, { lost: 1 });
  await mesh.daemon("n1").start();
  expect(JSON.stringify(await mesh.succeeded(id))).toContain(`GPU ${lost} of node n1 failed`);
  expect(await mesh.log(id)).toBe(lost === 1 ? "2\n" : "1\n");
});
