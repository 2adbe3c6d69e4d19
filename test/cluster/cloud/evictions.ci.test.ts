import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Job } from "../../../cli/client/client.ts";
import { azureEvents, MetadataService, type CloudName } from "../../harness/metadata-service.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

// The cloud of each daemon.
const clouds: Readonly<Record<string, CloudName>> = { n1: "aws", n2: "azure", n3: "gcp" };
const services = new Map<string, MetadataService>();
let mesh: TestMesh;
beforeAll(async () => {
  for (const [name, cloud] of Object.entries(clouds)) services.set(name, await MetadataService.start(cloud));
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 1,
    beforeStart: (daemon) =>
      daemon.configure({ cloud: clouds[daemon.name], metadataUrl: serviceOf(daemon.name).url }),
  });
});
afterAll(async () => {
  await mesh?.stop();
  for (const service of services.values()) service.stop();
});

function serviceOf(name: string): MetadataService {
  const service = services.get(name);
  if (service === undefined) throw new Error(`${name} has no metadata service`);
  return service;
}

async function stateOf(name: string): Promise<string> {
  const node = (await mesh.client.nodes()).find((one) => one.name === name);
  return `${node?.state}: ${node?.reason}`;
}

const nodesOf = ({ attempts }: Job): readonly string[] =>
  (attempts.at(-1)?.parts ?? []).map(({ node }) => node);

const takes: Readonly<Record<CloudName, RegExp>> = {
  aws: /aws will reclaim the machine at .*\(spot terminate\)/,
  azure: /azure will reclaim the machine at .*\(Preempt\)/,
  gcp: /gcp will reclaim the machine at .*\(preemption\)/,
};

it("a gang leaves each machine that its cloud takes away, and goes on from what it saved", async () => {
  const saved = join(mesh.dir, "saved");
  const commandLine = `[ "$GPUMESH_ATTEMPT" = 4 ] && exec cat ${saved}; trap 'cat "$GPUMESH_STOP_FILE" >> ${saved}; exit 1' TERM; sleep 600 & wait`;
  const shape = { nodeCount: 2, slotsPerNode: 1, stopGrace: "10m" };
  const id = await mesh.submit({ ...shape, customToolkitSettings: { commandLine } });
  const ends: number[] = [];
  const left = new Map(Object.entries(clouds));
  while (left.size > 0) {
    const isNext = ({ state, attempts }: Job): boolean =>
      state === "running" && attempts.length === ends.length + 1;
    await mesh.until(async () => isNext(await mesh.client.job(id)), "the next attempt to run");
    const nodes = nodesOf(await mesh.client.job(id));
    const [name, cloud] = [...left].find(([one]) => nodes.includes(one)) ?? [];
    if (name === undefined || cloud === undefined) throw new Error(`the gang is on ${nodes.join()}`);
    left.delete(name);
    ends.push(Date.now() / 1_000 + 29);
    serviceOf(name).announce(new Date(Date.now() + 29_000));
    const hasLeft = ({ attempts }: Job): boolean => attempts.length > ends.length;
    await mesh.until(async () => hasLeft(await mesh.client.job(id)), "the gang to be placed elsewhere");
    expect(nodesOf(await mesh.client.job(id))).not.toContain(name);
    expect(await stateOf(name)).toMatch(takes[cloud]);
    serviceOf(name).announce(null);
    await mesh.until(async () => (await stateOf(name)) === "idle: ", "the node to take jobs again");
  }
  await mesh.succeeded(id);
  expect((await mesh.client.job(id)).evictions).toBe(ends.length);
  // Each attempt had what was left until the end of its machine, not the 10 minutes that the job asks for.
  const told = (await mesh.log(id)).trim().split("\n").map(Number);
  expect(told).toHaveLength(ends.length);
  for (const [at, end] of ends.entries()) expect(Math.abs((told[at] ?? 0) - end)).toBeLessThan(10);
});

it("a machine that only stops for some seconds takes nothing new, and its job goes on", async () => {
  const id = await mesh.submit({
    nodeCount: 3,
    slotsPerNode: 1,
    customToolkitSettings: { commandLine: "sleep 600" },
  });
  await mesh.inState(id, "running");
  const text = azureEvents({ EventType: "Freeze", NotBefore: new Date(Date.now() + 900_000).toUTCString() });
  serviceOf("n2").says("/metadata/scheduledevents?api-version=2020-07-01", { text });
  const stops = /^unhealthy: azure will pause the machine for a few seconds at .*\(Freeze\)/;
  await mesh.until(async () => stops.test(await stateOf("n2")), "the notice");
  expect((await mesh.client.job(id)).state).toBe("running");
  await mesh.client.cancel(id, { now: true });
  serviceOf("n2").announce(null);
  await mesh.until(async () => (await stateOf("n2")) === "idle: ", "the node to take jobs again");
});

it("a node says that its cloud's service gives no notices, and takes jobs all the same", async () => {
  const service = serviceOf("n3");
  const path = "/computeMetadata/v1/instance/preempted";
  service.says(path, { status: 503, text: "" });
  const before = service.asked.filter((one) => one.endsWith(path)).length;
  await mesh.until(
    async () => (await stateOf("n3")).includes("cannot query the metadata service of gcp about preemption"),
    "the silence",
  );
  expect(await stateOf("n3")).toMatch(/^idle: .*\(status 503\): jobs may get no warning/);
  // It asked again as seldom as it should, not as often as it could.
  expect(service.asked.filter((one) => one.endsWith(path)).length - before).toBeLessThan(10);
  service.says(path, null);
  await mesh.until(async () => (await stateOf("n3")) === "idle: ", "the service to be heard again");
});
