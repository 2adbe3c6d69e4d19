import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2 });
});
afterAll(() => mesh?.stop());

const states = async (): Promise<readonly string[]> =>
  [...new Set((await mesh.client.nodes()).map(({ state, reason }) => `${state}: ${reason}`))].toSorted();
const untilStates = (wanted: RegExp): Promise<void> =>
  mesh.until(
    async () => (await states()).every((state) => wanted.test(state)),
    `nodes to be ${wanted.source}`,
  );
const setPool = async (document: Readonly<Record<string, unknown>>): Promise<void> => {
  expect(await mesh.client.setPool("default", JSON.stringify(document))).toEqual([]);
};

it("runs a pool's set-up task on each node before jobs, and its health checks while jobs run", async () => {
  const tools = join(mesh.dir, "tools");
  const scratch = join(mesh.dir, "scratch");
  await setPool({ setupTask: { commandLine: "echo mirror is away; exit 9" } });
  await untilStates(/^unhealthy: its pool's set-up task ended with 9: mirror is away/);
  const job = await mesh.submit({ customToolkitSettings: { commandLine: `cat ${tools}` } });
  await mesh.until(
    async () => (await mesh.client.job(job)).reason.includes("mirror is away"),
    "the job to say what it waits for",
  );

  writeFileSync(scratch, "");
  const healthChecks = [{ name: "scratch", commandLine: `test -e ${scratch}`, intervalSeconds: 1 }];
  const environmentVariables = { TOOLS: tools };
  const mirror = join(mesh.dir, "mirror");
  // Both nodes write the file, and one may already run the job that reads it.
  const commandLine = `until [ -e ${mirror} ]; do sleep 0.1; done; echo ready >"$TOOLS.$$"; mv "$TOOLS.$$" "$TOOLS"`;
  const setupTask = { commandLine, environmentVariables };
  await setPool({ setupTask, healthChecks });
  await untilStates(/^preparing: its pool's set-up task runs there first/);
  writeFileSync(mirror, "");
  await mesh.succeeded(job);
  expect(await mesh.log(job, "stdout")).toBe("ready\n");

  const gone = join(mesh.dir, "scratch-gone");
  await setPool({ setupTask, healthChecks: [{ ...healthChecks[0], commandLine: `! test -e ${gone}` }] });
  expect(readFileSync(tools, "utf8")).toBe("ready\n");
  writeFileSync(gone, "");
  await untilStates(/^unhealthy: health check scratch: ended with 1/);
  await setPool({});
  await untilStates(/^idle: $/);
  expect(await mesh.client.pools()).toMatchObject([{ name: "default", nodes: 2, ready: 2, setupTask: "" }]);
});
