// Needs: root, network namespaces, docker
import { execFile } from "node:child_process";
import { chmodSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, it } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const SCRIPT = `#!/bin/sh
#SBATCH -N2
: "\${IMAGE:=docker://small}"
echo "$(id -u) \${PATH#*:}"
scontrol show hostnames | wc -l
scontrol show job "$SLURM_JOB_ID" | grep -o JobState=RUNNING
mkdir src
echo input | srun -l --container-image=$IMAGE --container-mounts=$PWD:/workspace,$DATA --container-workdir=/workspace/src \\
  sh -c 'echo $FROM_IMAGE $(cat - $DATA/file) \${PWD##*/}' | sort
srun -l sh -c 'trap "echo signalled; exit 0" USR1; : >$DATA/$SLURM_PROCID; while :; do sleep 1; done 2>&-' | sort &
until [ -e $DATA/0 ] && [ -e $DATA/1 ]; do sleep 0.2; done
scancel --signal=USR1 "$SLURM_JOB_ID"
wait
srun "$(echo --container-image=other)" true 2>&1 | grep -o 'give the option to sbatch'
`;

let engine: PrivateEngine;
let mesh: TestMesh;

beforeAll(async () => {
  engine = await PrivateEngine.open();
  mesh = await TestMesh.start({ daemons: 2, slots: 3 });
  chmodSync(mesh.dir, 0o755);
});

afterAll(async () => {
  await mesh?.stop();
  await engine?.close();
});

function makeFolder(text: string): string {
  const folder = mkdtempSync(join(mesh.dir, "folder-"));
  chmodSync(folder, 0o777);
  writeFileSync(join(folder, "file"), text);
  return folder;
}

async function gpumesh(context: string, ...words: readonly string[]): Promise<string> {
  const env = {
    PATH: "/usr/bin:/bin",
    GPUMESH_CONTEXT: context,
    GPUMESH_AGENT: "off",
    DATA: makeFolder("data\n"),
  };
  return (
    await promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd: makeFolder(SCRIPT), env })
  ).stdout;
}

async function addContributor(): Promise<{ context: string; uid: number | undefined }> {
  const { token, person: user } = await mesh.client.setPerson("carl", { role: "contributor", login: true });
  const context = join(mesh.dir, "carl");
  await gpumesh(context, "login", token);
  return { context, uid: user?.uid };
}

it.concurrent.for(["root", "a contributor"])(
  "runs a batch script of %s in BusyBox",
  async (account, { expect }) => {
    const { context, uid } =
      account === "root" ? { context: mesh.contextDir, uid: 0 } : await addContributor();
    const id = Number(await gpumesh(context, "slurm", "sbatch", "--parsable", "file"));
    await mesh.succeeded(id);
    expect((await mesh.log(id)).trimEnd().split("\n")).toEqual([
      expect.stringMatching(`^${uid} /only/here:/bin`),
      "2",
      "JobState=RUNNING",
      "0: yes input data src",
      "1: yes input data src",
      "0: signalled",
      "1: signalled",
      "give the option to sbatch",
    ]);
  },
);

it.concurrent("fails a job whose mount the node lacks", async ({ expect }) => {
  const absent = join(mesh.dir, "absent");
  const words = ["--container-image=small", `--container-mounts=${absent}`, "true"];
  await expect(gpumesh(mesh.contextDir, "slurm", "srun", ...words)).rejects.toThrow(`cannot mount ${absent}`);
});
