// Needs: root, network namespaces, registry, docker
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { describeJob } from "../../cli/commands/job/describe-job.ts";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { REGISTRY } from "../machine.ts";
import { getNewerDockerd } from "./cdi-engine.ts";

const engines: PrivateEngine[] = [];
let registry: ChildProcess;
let host: string;
let mesh: TestMesh;

const socketOf = (node: number) => `unix://${engines[node - 1]!.root}/sock`;
const docker = (node: number, ...words: string[]) =>
  promisify(execFile)("docker", ["-H", socketOf(node), ...words]);

beforeAll(async () => {
  engines.push(await PrivateEngine.open());
  engines.push(await PrivateEngine.open());
  const { root } = engines[0]!;
  const config = join(root, "registry.yml");
  writeFileSync(config, "{version: 0.1, storage: {inmemory: {}}, http: {addr: '127.0.0.1:0'}}");
  registry = spawn(REGISTRY, ["serve", config], { stdio: ["ignore", "ignore", "pipe"] });
  host = await new Promise((resolve) => {
    registry.stderr!.on("data", (data) => {
      const [, address] = /listening on ([\d.:]+)/.exec(String(data)) ?? [];
      if (address) resolve(address);
    });
  });
  mesh = await TestMesh.start({
    daemons: 2,
    environment: (node) => ({ DOCKER_HOST: socketOf(node), DOCKER_CONFIG: root }),
  });
});
afterAll(async () => {
  await mesh?.stop();
  registry?.kill();
  for (const engine of engines) await engine.close();
});

async function build(node: number, name: string, version: string) {
  const { stdout } = await docker(node, "create", "small", "true");
  await docker(node, "commit", "--change", `ENV VERSION=${version}`, stdout.trim(), name);
}

async function push(node: number, name: string, version: string) {
  await build(node, name, version);
  return /sha256:\w+/.exec((await docker(node, "push", name)).stdout)![0];
}

async function run(image: string, more: object = {}) {
  const id = await mesh.submit({ image, command: "echo $VERSION", ...more });
  await mesh.client.wait(id);
  return mesh.client.job(id);
}

it("a gang runs one image after its tag has moved, and pull: always updates a node", async () => {
  const name = `${host}/train:nightly`;
  // The registry ends up with the earlier build, as after a rollback.
  const digest = await push(2, name, "new");
  await push(1, name, "old");
  await docker(2, "push", name);
  const gang = await run(name, { nodeCount: 2 });
  expect(await mesh.log(gang.id)).toBe("new\n");
  expect(describeJob(gang)).toContain(digest);
  expect(gang.invocation?.imageDigest).toBe(digest);
  expect(gang.invocation?.imageWarning).toBeUndefined();

  await push(2, name, "next");
  const nodeNames = { only: ["n1"] };
  expect(await mesh.log((await run(name, { nodeNames })).id)).toBe("new\n");
  expect(await mesh.log((await run(name, { nodeNames, pull: "always" })).id)).toBe("next\n");
});

it("a node checks an image without a tag at each submit, unless the job has pull: missing", async () => {
  const name = `${host}/untagged`;
  const nodeNames = { only: ["n1"] };
  await push(1, name, "old");
  await push(2, name, "new");
  expect(await mesh.log((await run(name, { nodeNames, pull: "missing" })).id)).toBe("old\n");
  expect(await mesh.log((await run(name, { nodeNames })).id)).toBe("new\n");
  await build(1, name, "local");
  expect(await mesh.log((await run(name, { nodeNames })).id)).toBe("local\n");
});

it("a gang keeps its fresh builds in the containerd image store, where they look like pulled images", async () => {
  const settings = { features: { "containerd-snapshotter": true } };
  const nodes = [3, 4];
  for (const _ of nodes) engines.push(await PrivateEngine.open(settings, [getNewerDockerd()]));
  const name = `${host}/built:latest`;
  await push(3, name, "old");
  for (const node of nodes) await build(node, name, "new");
  const tagged = async () => (await docker(4, "image", "inspect", "--format", "{{.Id}}", name)).stdout;
  const before = await tagged();
  const other = await TestMesh.start({
    daemons: 2,
    environment: (node) => ({ DOCKER_HOST: socketOf(node + 2) }),
  });
  onTestFinished(() => other.stop());
  const id = await other.submit({ image: name, pull: "missing", nodeCount: 2, command: "echo $VERSION" });
  await other.succeeded(id);
  expect([await other.log(id), await tagged()]).toEqual(["new\n", before]);
});

it("local images that differ fail a gang, or with pull: missing get a warning", async () => {
  await build(1, "local", "old");
  await build(2, "local", "new");
  expect(await run("local", { nodeCount: 2 })).toMatchObject({
    state: "failed",
    reason: expect.stringContaining("give --pull missing"),
  });
  const job = await run("local", { nodeCount: 2, pull: "missing" });
  expect(job.state).toBe("succeeded");
  expect(describeJob(job)).toContain("image local on n1 differs");
});

it.each([
  ["train:lastest", "was not found in its registry; check its name and tag"],
  ["Train", "has an invalid name"],
])("the image %s is the job's mistake", async (name, cause) => {
  const { reason } = await run(`${host}/${name}`);
  expect(reason).toContain(`image ${host}/${name} ${cause}`);
});
