import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { computeProcesses } from "./compute-processes.ts";

let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-compute-processes-"));
});

afterEach(async () => {
  await rm(dir, { recursive: true, force: true });
});

describe("computeProcesses", () => {
  it("lists the compute processes of each GPU", async () => {
    const query =
      "--query-compute-apps=gpu_uuid,pid,process_name,used_gpu_memory --format=csv,noheader,nounits";
    await install(`[ "$*" = "${query}" ] && echo "GPU-0123abcd, 4711, python3, 2283"`);
    expect(await read()).toEqual({
      kind: "known",
      processes: [{ gpuUuid: "GPU-0123abcd", pid: 4711, name: "python3", memoryMiB: 2283 }],
    });
    await install("exit 0");
    expect(await read()).toEqual({ kind: "known", processes: [] });
  });

  it.each([
    ["is absent", null, "not on PATH"],
    ["finds no device", "echo 'No devices were found'; exit 6", "no devices"],
    ["fails", "echo 'Driver/library version mismatch'; exit 18", "reboot the node"],
    ["hangs", "sleep 60", "500 ms"],
    ["says something else", "echo 'GPU is lost'", "GPU is lost"],
  ])("cannot tell where nvidia-smi %s", async (_, script, reason) => {
    if (script !== null) await install(script);
    expect(await read(script === "sleep 60" ? 500 : 10_000)).toEqual({
      kind: "unknown",
      reason: expect.stringContaining(reason),
    });
  });
});

async function install(script: string): Promise<void> {
  const path = join(dir, "nvidia-smi");
  await writeFile(path, `#!/bin/sh\n${script}\n`);
  await chmod(path, 0o755);
}

/** PATH holds only the fake nvidia-smi, so a script can use nothing but the shell and its `sleep`. */
function read(timeoutMs = HANG_MS) {
  return computeProcesses({ timeoutMs, env: { PATH: `${dir}:/bin` } });
}
