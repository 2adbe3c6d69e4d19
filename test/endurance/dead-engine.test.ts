import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";

const DELETION_MS_MAX = 600_000;

it("deletes a machine whose container engine stays down, and keeps the log of a job that ran there", async () => {
  const mesh = await TestMesh.start({
    daemons: 1,
    environment: () => ({ DOCKER_HOST: "unix:///nonexistent/docker.sock" }),
    beforeStart: (daemon) => daemon.configure({ machines: join(dirname(daemon.folder), "machines") }),
  });
  onTestFinished(() => mesh.stop());
  const machines = () => readdirSync(join(mesh.dir, "machines"));
  const size = { cpus: 1, memoryMib: 1_024 };
  await mesh.client.createPool("cloud", { provider: "local", ...size, dedicatedMost: 1, idleSeconds: 3_600 });
  const plain = await mesh.submit({ pool: "cloud", command: "echo kept" });
  await mesh.succeeded(plain);
  const [first = ""] = machines();
  expect(first).toMatch(/^cloud-/);

  await mesh.submit({ pool: "cloud", command: "true", image: "train" });
  await mesh.until(() => !machines().includes(first), `${first} to be deleted`, DELETION_MS_MAX);
  expect(await mesh.log(plain)).toBe("kept\n");
});
