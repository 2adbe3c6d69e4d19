import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { filesOfFolder } from "../../../cli/commands/submit/code/files-of-folder.ts";
import { packFolder } from "../../../cli/commands/submit/code/pack-folder.ts";
import { Project } from "../../harness/project.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();
const TOKEN = "made-up-1234567890";

it("writes a task's code, data and job file, from which the same task runs again", async () => {
  const project = new Project(mesh, "checkout");
  const script =
    "#!/bin/sh\necho $GPUMESH_ARRAY_INDEX $RATE ${#HF_TOKEN} $(cat link images/cat) $(ls -d empty)";
  project.write({ "run.sh": script, "lib/é.txt": "old", "images/cat": "cat", "job.yaml": "its own" });
  const options = "--upload --array 3-4 --env RATE=2 --secret HF_TOKEN --data ./images";
  const array = await project.type(
    `chmod +x run.sh; mkdir empty; ln -s lib/é.txt link; HF_TOKEN=${TOKEN} gpumesh run -d ${options} -- ./run.sh`,
  );
  project.write({ "lib/é.txt": "new" });

  const { stdout, stderr } = await project.try(`gpumesh job checkout ${array}_4 ../back`);
  expect(stderr).toBe("warning: the job file has no values for HF_TOKEN: export them before you submit it");
  const [, name = ""] = /To run it: cd ..\/back && gpumesh job submit (job-\d+.yaml)$/.exec(stdout) ?? [];
  expect(readFileSync(join(project.folder, "../back", name), "utf8")).not.toContain(TOKEN);
  const again = await project.type(`cd ../back; HF_TOKEN=${TOKEN} gpumesh job submit ${name}`);
  await mesh.succeeded(Number(again));
  expect(await project.type(`gpumesh logs ${again}_4`)).toBe(`4 2 ${TOKEN.length} oldcat empty`);
});

it("writes code that was uploaded as a tar file, and the file of a job with components", async () => {
  const project = new Project(mesh, "checkout-tar");
  project.write({ "src/main.sh": "echo main" });
  const code = await mesh.client.putContent(() =>
    packFolder(project.folder, filesOfFolder(project.folder).files),
  );
  const components = { main: { command: "sh src/main.sh" }, side: { command: "true" } };
  const submitted = await mesh.client.submit(JSON.stringify({ name: "pair", components }), { code });
  expect(submitted).toMatchObject({ kind: "submitted" });
  const again = await project.type(
    "gpumesh job checkout pair ../back >&2; cd ../back; gpumesh job submit job.yaml",
  );
  const job = await mesh.succeeded(Number(again));
  expect(job.components.map(({ name }) => name)).toEqual(["main", "side"]);
});

it("goes on in the middle of an upload with the same bytes", async () => {
  const project = new Project(mesh, "checkout-offset");
  project.write({ small: "a", large: "0123456789".repeat(500_000) });
  const code = await mesh.client.putTree(project.folder, filesOfFolder(project.folder).files, {
    isCode: true,
  });
  const submitted = await mesh.client.submit('{command: "true", hold: true}', { code });
  const jobId = submitted.kind === "submitted" ? submitted.jobId : 0;
  const whole = Buffer.concat(await Array.fromAsync(mesh.client.readJobUpload(jobId)));
  const rest = Buffer.concat(await Array.fromAsync(mesh.client.readJobUpload(jobId, { offset: 1_234_567 })));
  expect([whole.length > 5e6, rest.equals(whole.subarray(1_234_567))]).toEqual([true, true]);
});
