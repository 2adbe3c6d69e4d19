// Needs: root, network namespaces
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

/** Every look is a process of its own, which takes the time of the daemons. */
const LOOK_INTERVAL_MS = 500;
const BACK_MS_MAX = 100_000;
let all: MeshOnHosts;

beforeAll(async () => {
  all = await startOnHosts(3, 2);
});
afterAll(() => all?.stop());

/** Stops all daemons, gives their machines these addresses, and starts them as if nobody had chosen an address. */
async function restartAt(addressOf: (number: number) => string): Promise<void> {
  const { hosts, mesh } = all;
  await Promise.all(mesh.daemons.map((daemon) => daemon.stop()));
  for (const [index, { folder }] of mesh.daemons.entries()) {
    hosts.renumber(index + 1, addressOf(index + 1));
    const path = join(folder, "daemon.json");
    const config = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    writeFileSync(path, JSON.stringify({ ...config, followsAddress: true }));
  }
  await Promise.all(mesh.daemons.map((daemon) => daemon.start()));
}

/** Runs a command on the first host, as its user would. */
function gpumesh(...words: readonly string[]): Promise<{ readonly code: number; readonly output: string }> {
  const command = [process.execPath, cliProgram, ...words, "--context", all.mesh.contextDir];
  const [program = "", ...args] = [...all.hosts.wrap(1), ...command];
  return new Promise((resolve) => {
    const child = execFile(program, args, (error, stdout, stderr) =>
      resolve({ code: child.exitCode ?? 1, output: error === null ? stdout : stderr }),
    );
  });
}

/** Waits until all nodes are idle at these addresses. */
async function untilAt(addressOf: (number: number) => string): Promise<void> {
  const { mesh } = all;
  const expected = mesh.daemons.map(({ name }, index) => `${name} idle ${addressOf(index + 1)}:7480`).join();
  let seen = "";
  const isThere = async (): Promise<boolean> => {
    const { code, output } = await gpumesh("node", "list", "--output", "json");
    const { nodes } = code === 0 ? (JSON.parse(output) as Nodes) : { nodes: [] };
    seen = nodes.map(({ name, state, address }) => `${name} ${state} ${address}`).join() || output;
    if (seen !== expected) await sleep(LOOK_INTERVAL_MS);
    return seen === expected;
  };
  await untilOrThrow(isThere, BACK_MS_MAX, () => `${expected}, but ${seen}\n${mesh.logs()}`);
}

interface Nodes {
  readonly nodes: readonly Readonly<Record<"name" | "state" | "address", string>>[];
}

it("comes back with one command after all machines got addresses that nobody knows", async () => {
  const addressOf = (number: number): string => `10.77.0.${100 + number}`;
  await restartAt(addressOf);
  const { code, output } = await gpumesh("mesh", "find", ...[1, 2, 3].map(addressOf));
  expect([code, output]).toEqual([0, expect.stringContaining("The leader is") as string]);
  await untilAt(addressOf);
});

it("comes back by itself after the machines changed their addresses among themselves", async () => {
  const addressOf = (number: number): string => `10.77.0.${101 + (number % 3)}`;
  await restartAt(addressOf);
  await untilAt(addressOf);
});
