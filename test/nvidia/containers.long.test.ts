// Needs: root, network namespaces, mpi, nvidia, gcc, docker
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { NVIDIA_STACK } from "../machine.ts";
import { openCdiEngine } from "../tools/cdi-engine.ts";
import { addContributor, type Contributor, restrictToVideo, VIDEO_GID } from "./contributor.ts";
import type { GpuHost } from "./gpu-host.ts";
import { connectedRanks, gang, type GpuMesh, NCCL_RANK, startGpuMesh } from "./gpu-mesh.ts";

/** The image is empty. It gets these of its host, as real ones get the driver's libraries. */
const PROGRAMS = [
  "/usr",
  "/etc/alternatives",
  "/etc/openmpi",
  NVIDIA_STACK,
  join(import.meta.dirname, "jobs"),
];
const STAND_IN = [
  "/etc/ld.so.preload",
  "/run/gpus",
  "/sys/module",
  "/sys/bus/pci",
  "/sys/class/pci_bus",
  "/sys/devices/pci0000:00",
];
const COUNT_GPUS = "echo sees $(nvidia-smi -L | grep -c UUID) GPUs";
const RANK = `sh -c '${COUNT_GPUS}; exec ${NCCL_RANK}'`;

let on: GpuMesh;
let bob: Contributor;
const engines: PrivateEngine[] = [];
beforeAll(async () => {
  on = await startGpuMesh({ nodes: 2, gpus: 4, prepare: restrictToVideo });
  for (const number of [1, 2]) await installDocker(on.host(number));
  bob = await addContributor(on);
}, 300_000);
afterAll(async () => {
  await Promise.all(engines.map((engine) => engine.close()));
  await on?.stop();
});

it("four ranks in containers on two hosts connect through NCCL, with only their GPUs of a CDI file", async () => {
  const containerSettings = { imageSourceRegistry: { image: "empty" } };
  const id = await on.mesh.submit({ ...gang(2, 2, RANK), containerSettings, workingDirectory: "/tmp" });
  await on.mesh.succeeded(id);
  expectGang(await on.mesh.log(id));
});

it.each([
  ["in", " --image empty"],
  ["outside", ""],
])("a contributor's ranks connect %s containers, where GPUs belong to the group video", async (_, image) => {
  const output = await bob(
    `run --no-upload --workdir /tmp --nodes 2 --gpus 2 --mpi --processes 4${image}`,
    RANK,
  );
  expectGang(output);
});

function expectGang(output: string): void {
  expect(connectedRanks(output), output).toEqual([0, 1, 2, 3]);
  expect(output.match(/sees 2 GPUs/g)).toHaveLength(4);
}

async function installDocker(host: GpuHost): Promise<void> {
  host.run(`mkdir /run/cdi; echo '${JSON.stringify(cdiSpec(host))}' >/run/cdi/nvidia.json`);
  const engine = await openCdiEngine("/run/cdi", host.wrap);
  engines.push(engine);
  host.run(`ln -s ${engine.root}/sock /run/docker.sock`);
  const script =
    "mkdir empty; mkdir -m 1777 empty/tmp; ln -s usr/bin usr/lib usr/lib64 empty; tar -C empty -cf empty.tar .";
  execFileSync("sh", ["-ec", script], { cwd: engine.root });
  await engine.makeImage("empty", join(engine.root, "empty.tar"));
}

/** Names the GPUs by uuid, as the manual asks of nvidia-ctk, which Debian does not have. */
function cdiSpec(host: GpuHost): object {
  const node = (path: string) => ({ path, fileMode: 0o660, uid: 0, gid: VIDEO_GID });
  const gpus = host.run("nvidia-smi -q -x").matchAll(/<uuid>(.*)<\/uuid>\s*<minor_number>(\d+)/g);
  return {
    cdiVersion: "0.5.0",
    kind: "nvidia.com/gpu",
    devices: Array.from(gpus, ([, name, minor]) => ({
      name,
      containerEdits: { deviceNodes: [node(`/dev/nvidia${minor}`)] },
    })),
    containerEdits: {
      deviceNodes: ["/dev/nvidiactl", "/dev/nvidia-uvm"].map(node),
      mounts: [...PROGRAMS, ...STAND_IN].map((path) => ({
        hostPath: path,
        containerPath: path,
        options: ["bind"],
      })),
    },
  };
}
