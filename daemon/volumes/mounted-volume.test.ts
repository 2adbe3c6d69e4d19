import { expect, it, onTestFinished, vi } from "vitest";
import { GANG_FOLDER } from "../../model/job/volume.ts";
import { MountedVolume, type VolumeOptions } from "./mounted-volume.ts";
import { folderOfOtherNode } from "./other-node.ts";

it("a node without sshfs refuses a job that names the shared scratch folder", async () => {
  const programs = vi.spyOn(folderOfOtherNode, "programs", "get").mockReturnValue(["absent-program"]);
  onTestFinished(() => programs.mockRestore());
  const volume = { path: GANG_FOLDER, kind: "node", source: "n1:7.1/shared" };
  const mounted = new MountedVolume({ volume, place: { target: "/nowhere" }, begun: 0 } as VolumeOptions);
  expect(await mounted.mount("")).toMatch(/GPUMESH_SHARED_JOB_TEMP.*sshfs.*\$GPUMESH_JOB_TEMP/);
});
