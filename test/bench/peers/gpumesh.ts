import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { TestMesh } from "../../harness/test-mesh.ts";
import { repositoryRoot } from "../../machine.ts";
import type { Contender } from "./contender.ts";

/** gpumesh as users install it: the unpacked archive. */
export async function startGpumesh(archive: string): Promise<Contender & { readonly mesh: TestMesh }> {
  const pack = ["run", "--silent", "package", "--", "--folder", archive];
  await promisify(execFile)("npm", pack, { cwd: repositoryRoot });
  const mesh = await TestMesh.start({
    daemons: 3,
    slots: 2,
    program: () => join(archive, "lib/daemon/main.js"),
  });
  const submit = (commandLine: string, size: object): string => {
    const text = JSON.stringify({ ...size, customToolkitSettings: { commandLine } });
    const file = join(mesh.dir, `${createHash("sha256").update(text).digest("hex")}.json`);
    writeFileSync(file, text);
    return `gpumesh job submit ${file}`;
  };
  return {
    name: "gpumesh",
    mesh,
    environment: { GPUMESH_CONTEXT: mesh.contextDir, PATH: `${archive}/bin:${process.env["PATH"]}` },
    submit: (line, members) =>
      submit(line, { slotsPerNode: 1, ...(members === undefined ? {} : { array: `0-${members - 1}` }) }),
    hold: submit("exec sleep 86400", { nodeCount: 3 }),
    run: "gpumesh run --slots 1 -- true",
    list: "gpumesh job list",
    cancel: (job) => `gpumesh job cancel ${job}`,
    cancelAll: "gpumesh job cancel --state queued running",
    async unfinished() {
      const { jobs, more } = await mesh.client.jobs({
        states: ["queued", "starting", "running", "terminating"],
      });
      return jobs.length + more;
    },
    controller: async () => (await mesh.leader()).pid,
    async crash() {
      const leader = await mesh.leader();
      await leader.kill();
      await leader.start();
    },
    stop: () => mesh.stop(),
  };
}
