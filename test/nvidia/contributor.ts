import { execFile } from "node:child_process";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { cliProgram } from "../../package/programs.fixture.ts";
import type { GpuHost } from "./gpu-host.ts";
import type { GpuMesh } from "./gpu-mesh.ts";

/** The group video of Debian. */
export const VIDEO_GID = 44;

/** As the driver does with NVreg_DeviceFileGID and NVreg_DeviceFileMode=0660. */
export function restrictToVideo(host: GpuHost): void {
  host.run(`sed -i "s/GID: 0/GID: ${VIDEO_GID}/; s/Mode: .*/Mode: $((0660))/" /proc/driver/nvidia/params
    chgrp video /dev/nvidia[0-9c]*; chmod 660 /dev/nvidia[0-9c]*`);
}

/** Types a command of gpumesh with these words, and a command line for the job. Returns the output. */
export type Contributor = (words: string, commandLine: string) => Promise<string>;

/** Bob works on the first host: the address in his login token is the mesh's only in the hosts' network. */
export async function addContributor({ mesh, host }: GpuMesh): Promise<Contributor> {
  chmodSync(mesh.dir, 0o755);
  const home = join(mesh.dir, "bob");
  const env = { ...process.env, HOME: home, GPUMESH_CONTEXT: join(home, "context") };
  const [program, ...args] = [...host(1).wrap, process.execPath, cliProgram];
  const gpumesh = async (...words: readonly string[]): Promise<string> =>
    (await promisify(execFile)(program, [...args, ...words], { env })).stdout;
  const { token } = await mesh.client.setPerson("bob", { role: "contributor", login: true });
  await gpumesh("login", token);
  return (words, commandLine) => gpumesh(...words.split(" "), "--", commandLine);
}
