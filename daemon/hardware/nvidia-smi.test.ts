import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { sampleDocument, sampleUuid } from "./nvidia-smi-parser/testing/sample-document.ts";
import { readGpus } from "./nvidia-smi.ts";

let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "gpumesh-nvidia-smi-"));
});

afterEach(async () => {
  await rm(dir, { recursive: true, force: true });
});

describe("readGpus", () => {
  it("finds no GPUs if the command is absent", async () => {
    const reading = await readGpus({ timeoutMs: HANG_MS, env: { PATH: dir } });
    expect(reading).toMatchObject({ kind: "none", reason: expect.stringContaining("not on PATH") });
  });

  it("finds no GPUs if the command finds none", async () => {
    await install("echo 'No devices were found'; exit 6");
    expect(await read()).toMatchObject({ kind: "none", reason: "nvidia-smi found no devices" });
    await install(printed(sampleDocument([])));
    expect(await read()).toMatchObject({ kind: "none", reason: "nvidia-smi found no devices" });
  });

  it("reads the GPUs", async () => {
    await install(printed(sampleDocument([{}])));
    expect(await read()).toMatchObject({
      kind: "gpus",
      report: { gpus: [{ uuid: sampleUuid(0) }], problems: [] },
    });
  });

  it("reads the list only if there are MIG devices, and adds their uuids", async () => {
    const mig_devices =
      "<mig_device><index>0</index><gpu_instance_id>3</gpu_instance_id>" +
      "<compute_instance_id>0</compute_instance_id></mig_device>";
    const listed = `GPU 0: A100 (UUID: ${sampleUuid(0)})\n  MIG 3g.20gb  Device  0: (UUID: MIG-00000000-01)`;
    const answer = (list: string) =>
      install(
        `if [ "$*" = -L ]; then\n${list}\nelse\n${printed(sampleDocument([{ elements: { mig_devices } }]))}\nfi`,
      );
    const mig = (uuid: string | null) => ({
      kind: "gpus",
      report: { gpus: [{ mig: { devices: [{ uuid }] } }] },
    });

    await answer(printed(listed));
    expect(await read()).toMatchObject(mig("MIG-00000000-01"));
    await answer("exit 255");
    const unlisted = await read();
    expect(unlisted).toMatchObject(mig(null));
    expect(unlisted).toMatchObject({ report: { problems: [expect.stringContaining("it has no uuid")] } });
  });

  it.each([14, 15, 16])(
    "uses a complete document despite exit code %i, and reports the code",
    async (exitCode) => {
      await install(`${printed(sampleDocument([{}]))}\nexit ${exitCode}`);
      expect(await read()).toMatchObject({
        kind: "gpus",
        report: {
          gpus: [{ uuid: sampleUuid(0) }],
          problems: [expect.stringContaining(`nvidia-smi exited ${exitCode}, `)],
        },
      });
    },
  );

  it.each([
    [4, "Insufficient Permissions", "root"],
    [9, "NVIDIA-SMI has failed because it couldn't communicate with the NVIDIA driver.", "modprobe nvidia"],
    [15, "Unable to determine the device handle for GPU 0000:0B:00.0: GPU is lost.", "reboot the node"],
    [18, "Failed to initialize NVML: Driver/library version mismatch", "reboot the node"],
    [255, "Failed to initialize NVML: Unknown Error", "recreate the container"],
    [99, "?", "run nvidia-smi by hand"],
  ])("explains exit code %i with the command's own text and a next step", async (exitCode, text, step) => {
    await install(`echo "${text}" >&2; exit ${exitCode}`);
    const reading = await read();
    expect(reading).toMatchObject({
      kind: "failed",
      exitCode,
      reason: expect.stringContaining(text),
      nextStep: expect.stringContaining(step),
    });
  });

  it.each([
    ["gpu 0000:13:00.0: GPU is lost.  Reboot the system to recover this GPU", ["00000000:13:00.0"]],
    ["GPU0000:0B:00.0: Unknown Error", ["00000000:0B:00.0"]],
    ["GPU1: 0000:04:00.0: Unknown Error", ["00000000:04:00.0"]],
    ["GPU0000:04:00.0: Not Found", ["00000000:04:00.0"]],
    ["GPU0000:04:00.0: A GPU reset must occur before this GPU can be used again.", ["00000000:04:00.0"]],
    ["GPU 0000:04:00.0: Insufficient Permissions", []],
  ])("tells whether a GPU is lost that has no handle: %s", async (words, lost) => {
    await install(`echo "Unable to determine the device handle for ${words}"; exit 15`);
    expect(await read()).toMatchObject({ kind: "failed", lost });
  });

  it("fails on an output that is not a document", async () => {
    await install("echo hello");
    expect(await read()).toMatchObject({
      kind: "failed",
      exitCode: 0,
      reason: expect.stringContaining('"hello"'),
    });
  });

  it("gives up on a command that hangs", async () => {
    await install("sleep 60");
    const reading = await readGpus({ timeoutMs: 300, env: environment() });
    expect(reading).toMatchObject({
      kind: "failed",
      exitCode: null,
      reason: expect.stringContaining("300 ms"),
    });
  });
});

async function install(script: string): Promise<void> {
  const path = join(dir, "nvidia-smi");
  await writeFile(path, `#!/bin/sh\n${script}\n`);
  await chmod(path, 0o755);
}

function printed(text: string): string {
  return `cat <<'END'\n${text}\nEND`;
}

function environment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${dir}:${process.env["PATH"] ?? ""}` };
}

function read() {
  return readGpus({ timeoutMs: HANG_MS, env: environment() });
}
