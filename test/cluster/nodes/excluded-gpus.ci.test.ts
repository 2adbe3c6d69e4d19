import { expect, it, onTestFinished } from "vitest";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../../daemon/setup/fake-gpus.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

it("no job gets an excluded GPU, by its UUID or by its number", async () => {
  const mesh = await TestMesh.start({
    daemons: 1,
    beforeStart: (daemon) => {
      writeFakeGpus(new DataFolder(daemon.folder), 4);
      daemon.configure({ excludedGpus: [0, 2] });
    },
  });
  onTestFinished(() => mesh.stop());
  const offered = (await mesh.client.nodes())[0]!.gpus;
  expect(offered.map(({ index }) => index)).toEqual([1, 3]);
  const devicesOf = async (job: object) => {
    const id = await mesh.submit({ command: "echo $CUDA_VISIBLE_DEVICES", ...job });
    await mesh.succeeded(id);
    return (await mesh.log(id)).trim();
  };
  expect(await devicesOf({})).toBe(offered.map(({ uuid }) => uuid).join());
  expect(await devicesOf({ gpus: 2, gpuIds: "index" })).toBe("1,3");
});
