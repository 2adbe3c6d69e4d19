import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TestBench } from "../cli.fixture.ts";
import { job, makeTestMesh, writeContext } from "../client/test-mesh.fixture.ts";
import type { AgentAddress } from "./address.ts";
import { runInAgent } from "./front.ts";
import { serveCommands } from "./server.ts";

const bench = new TestBench();
let address: AgentAddress;
let daemon: string;
let stop: () => void;
let isOutdated: boolean;
let submits: { readonly jobFile: string; readonly secrets: object; readonly peer: string }[];

beforeEach(async () => {
  await bench.begin();
  [submits, isOutdated] = [[], false];
  daemon = await bench.serve({
    SubmitJob: (call, reply) =>
      reply(null, {
        jobId: submits.push({
          jobFile: call.request.jobFile,
          secrets: call.request.secrets,
          peer: call.getPeer(),
        }),
        faults: [],
      }),
    WatchJob: (call) => void call.write(job({ state: "running" })),
  });
  address = { socketPath: join(bench.folder, "socket"), identity: "this version" };
  stop = await serveCommands(address, () => isOutdated);
});
afterEach(async () => {
  stop();
  vi.useRealTimers();
  await bench.end();
});

async function type(line: string, { cwd = bench.folder, environment = {}, columns = 80 } = {}) {
  const output = Object.assign(new PassThrough(), { columns });
  const cli = {
    cwd,
    environment: { GPUMESH_CONTEXT: ".", ...environment },
    stdin: new PassThrough(),
    stdout: output,
    stderr: new PassThrough(),
    onInterrupt: () => () => undefined,
  };
  const outcome = await runInAgent(cli, line.split(" "), address);
  return { ...outcome, stdout: await text(output.end()) };
}

it("gives each of several commands its own folder and environment", async () => {
  const submit = async (name: string): Promise<void> => {
    const cwd = join(bench.folder, name);
    mkdirSync(cwd);
    writeFileSync(join(cwd, "a.yaml"), `{name: file-${name}, customToolkitSettings: {commandLine: ls}}`);
    const ran = await type("job submit --context .. --env A a.yaml", {
      cwd,
      environment: { A: `value-${name}` },
    });
    expect(submits[Number(ran.stdout) - 1]).toMatchObject({
      jobFile: expect.stringContaining(`file-${name}`),
      secrets: { A: `value-${name}` },
    });
  };
  await Promise.all(["a", "b", "c"].map(submit));
});

it("keeps the connection, but not past a change of credentials", async () => {
  await type("run -d true");
  await type("run -d true");
  expect(submits).toEqual([submits[0], submits[0]]);
  writeContext(bench.folder, await makeTestMesh(), [daemon]);
  expect(await type("run -d --timeout 0 true")).toMatchObject({ kind: "exit", stdout: "" });
  expect(submits).toHaveLength(2);
});

it("refreshes a setup anew for each command", async () => {
  for (const _ of [1, 2]) await type("run -d --no-upload --setup ls --setup-refresh true");
  expect(new Set(submits.map(({ jobFile }) => jobFile)).size).toBe(2);
});

it("wraps text at the width of the caller's terminal", async () => {
  const [narrow, wide] = [await type("ps --help"), await type("ps --help", { columns: 200 })];
  expect(wide.stdout.split("\n").length).toBeLessThan(narrow.stdout.split("\n").length);
});

it.each(["run --upload true", "ps --watch", "job submit /dev/null", "job submit none", "ps --context none"])(
  "hands over %s",
  async (line) => {
    expect(await type(line)).toMatchObject({ kind: "handOver", stdout: "" });
    expect(submits).toEqual([]);
  },
);

it.each([
  ["of another version", () => void (address = { ...address, identity: "another version" })],
  ["whose program has changed", () => void (isOutdated = true)],
])("sends nothing to an agent %s", async (_, change) => {
  change();
  expect(await type("run -d true")).toMatchObject({ kind: "absent" });
  expect(submits).toEqual([]);
});

it("ends a minute after the last command", async () => {
  stop();
  vi.useFakeTimers({ toFake: ["performance", "setInterval", "clearInterval"] });
  stop = await serveCommands(address, () => false);
  vi.advanceTimersByTime(59_000);
  await type("ps --help");
  vi.advanceTimersByTime(59_000);
  expect(existsSync(address.socketPath)).toBe(true);
  vi.advanceTimersByTime(1_000);
  expect(existsSync(address.socketPath)).toBe(false);
});
