// Needs: root, storage servers, minio, release
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { SERVERS } from "../buckets/servers.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { cliProgram, daemonProgram } from "../../package/programs.fixture.ts";
import { installRelease } from "./release.ts";

const execute = promisify(execFile);

/** Trains up to step $1. The weights are several blocks long, and depend on every byte of the previous ones. */
const TRAIN = `set -eu
step=0 digest=seed
if [ -e out/latest ]; then step=$(cat out/latest/step) digest=$(sha256sum <out/latest/weights); fi
while [ "$step" -lt "$1" ]; do
  step=$((step + 1))
  mkdir -p "out/step-$step"
  seq -f "%g $digest" 130000 >"out/step-$step/weights"
  echo "$step" >"out/step-$step/step"
  ln -sfn "step-$step" out/latest
  digest=$(sha256sum <out/latest/weights)
  echo "step $step: $digest"
done`;

it("a new mesh resumes from an export of 0.4.0, to the result of an undisturbed run", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-export-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const released = join(folder, "released");
  installRelease(released, "0.4.0");
  const { url, variables } = await SERVERS.MinIO(join(folder, "server"));
  const cwd = join(folder, "project");
  mkdirSync(cwd);
  writeFileSync(join(cwd, "train.sh"), TRAIN);

  /** Returns the job's output. Its mesh is gone by then. */
  async function train(daemon: string, cli: string, steps: number, bucketOption: string): Promise<string> {
    const mesh = await TestMesh.start({ daemons: 1, program: () => daemon });
    const context = { HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir, GPUMESH_AGENT: "off" };
    const env = { PATH: process.env["PATH"], ...context, ...variables };
    const options = ["--upload", "--checkpoint", "out", bucketOption, url];
    const words = [cli, "run", ...options, "--", "sh", "train.sh", String(steps)];
    try {
      return (await execute(process.execPath, words, { cwd, env, timeout: 90_000 })).stdout;
    } finally {
      await mesh.stop();
    }
  }

  const exported = await train(
    join(released, "daemon/main.js"),
    join(released, "cli/main.js"),
    3,
    "--export",
  );
  const resumed = await train(daemonProgram, cliProgram, 5, "--resume-from");
  expect(existsSync(join(cwd, "out"))).toBe(false);
  const undisturbed = await execute("sh", ["train.sh", "5"], { cwd });
  expect(resumed).toMatch(/^step 4: /);
  expect(exported + resumed).toBe(undisturbed.stdout);
});
