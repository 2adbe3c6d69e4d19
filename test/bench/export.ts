import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot, TOOLS_PREFIX } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

/** Of the files' size. */
const FREE_SHARE = 0.4;
const RATIO_MAX = 1.5;
const RCLONE = 'rclone -q --s3-provider Other --s3-env-auth --s3-endpoint "$AWS_ENDPOINT_URL"';

/**
 * Exports `--gb` of results in `--files` files to MinIO, through a node whose scratch disk is smaller, and compares that with
 * `rclone copy` of the same files. Needs root.
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const options = { gb: { type: "string", default: "5" }, files: { type: "string", default: "2" } } as const;
  const { values } = parseArgs({ args: [...flags], options });
  const bytes = Math.round(Number(values.gb) * 1e9);
  const freeBytes = Math.round(bytes * FREE_SHARE);

  await using undo = new AsyncDisposableStack();
  const cwd = mkdtempSync(join(tmpdir(), "gm-export-"));
  undo.defer(() => rmSync(cwd, { recursive: true }));
  chmodSync(cwd, 0o755);
  const env = serverVariables(cwd);
  const shell = async (line: string): Promise<string> =>
    (await promisify(execFile)("bash", ["-ec", line], { cwd, env })).stdout.trim();
  const minio = spawn("minio", ["server", "s3"], { cwd, env, stdio: "ignore" });
  await once(minio, "spawn");
  undo.defer(async () => void (minio.kill("SIGKILL") && (await once(minio, "exit"))));
  const scratch = join(cwd, "scratch");
  mkdirSync(scratch);
  await shell(`mount -t tmpfs -o size=${freeBytes},mode=755 none scratch`);
  undo.defer(async () => void (await shell("umount --lazy scratch")));

  // The second node exports the first job.
  const mesh = await TestMesh.start({
    daemons: 2,
    pool: (number) => (number === 1 ? "default" : "small"),
    beforeStart: (daemon) => void (daemon.name.endsWith("2") && daemon.configure({ scratch })),
  });
  undo.defer(() => mesh.stop());
  const gpumesh = `GPUMESH_CONTEXT=${mesh.contextDir} gpumesh`;
  await shell(`${RCLONE} mkdir :s3:models; mkdir project`);
  const fileBytes = Math.round(bytes / Number(values.files));
  const script = `mkdir out; cd out; for n in $(seq ${values.files}); do head -c ${fileBytes} /dev/urandom >$n; done`;
  writeFileSync(join(cwd, "project/save.sh"), script);
  await shell(
    `cd project; ${gpumesh} run -d --pool default --gpus 0 --upload --export s3://models/mesh -- sh save.sh`,
  );
  for await (const { state } of mesh.client.watch(1)) if (state === "succeeded") break;

  const seconds = async (line: string): Promise<number> => {
    const begun = performance.now();
    await shell(line);
    return (performance.now() - begun) / 1_000;
  };
  const exportSeconds = await seconds(`${gpumesh} job wait 1`);
  const exporters = (await mesh.leader()).log().match(/\S+(?= exports results)/g);
  if (exporters?.join() !== mesh.daemons[1]?.name)
    throw new Error(`the results went through ${exporters?.join()}`);
  const out = await shell(`find ${mesh.daemons[0]?.folder}/jobs -path "*/code/out"`);
  const rcloneSeconds = await seconds(`${RCLONE} copy ${out} :s3:models/plain`);
  await shell(
    `${RCLONE} check --download ${out} ":s3:models/mesh/$(${RCLONE} lsf :s3:models/mesh | grep ^sh-1-)results/out"`,
  );

  const ratio = exportSeconds / rcloneSeconds;
  const times = `export ${exportSeconds.toFixed(1)} s, rclone copy ${rcloneSeconds.toFixed(1)} s, ratio ${ratio.toFixed(2)}`;
  return {
    table: `${values.gb} GB through a node with ${freeBytes / 1e9} GB free: ${times}`,
    result: { bytes, freeBytes, exportSeconds, rcloneSeconds, ratio },
    failed: ratio > RATIO_MAX,
  };
}

/** For MinIO and its clients. */
function serverVariables(home: string): NodeJS.ProcessEnv {
  const address = `127.0.0.1:${randomInt(20_000, 30_000)}`;
  return {
    PATH: `${join(repositoryRoot, "package")}:${process.env["PATH"]}:${TOOLS_PREFIX}/bin`,
    HOME: home,
    GPUMESH_AGENT: "off",
    MINIO_ADDRESS: address,
    MINIO_ROOT_USER: "lab",
    MINIO_ROOT_PASSWORD: "lab-password",
    MINIO_UPDATE: "off",
    MINIO_BROWSER: "off",
    AWS_ENDPOINT_URL: `http://${address}`,
    AWS_ACCESS_KEY_ID: "lab",
    AWS_SECRET_ACCESS_KEY: "lab-password",
    AWS_EC2_METADATA_DISABLED: "true",
  };
}
