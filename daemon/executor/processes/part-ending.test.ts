import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { expect, it } from "vitest";
import type { CommandGroup } from "./command-group.ts";
import { askUnguarded, endProcesses } from "./part-ending.ts";

const KILL_MS = 200;
const part = { cgroup: null, tokenEntry: "GPUMESH_ATTEMPT_TOKEN=of-nobody", since: 0 };

/**
 * A group on a machine so busy that each look takes longer than a kill may take to work.
 * @param looks how many looks after its KILL still find it
 */
function slowGroup(looks: number): CommandGroup {
  let looksLeft = Infinity;
  return {
    members: () => [],
    isFrozen: () => false,
    isEmpty: () => {
      // The boot clock counts in steps of 10 ms.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, KILL_MS + 20);
      looksLeft -= 1;
      return looksLeft < 0;
    },
    cpuMs: () => 0,
    kill: () => Promise.resolve(void (looksLeft = Math.min(looksLeft, looks))),
  };
}

it("no process is reported as left before KILL has had its time, however slow the machine is", async () => {
  expect(await endProcesses({ ...part, groups: [slowGroup(1)] }, () => 0, KILL_MS)).toEqual({ kind: "gone" });
  const stuck = await endProcesses({ ...part, groups: [slowGroup(Infinity)] }, () => 0, KILL_MS);
  expect(stuck).toEqual({ kind: "left", processes: [] });
});

it("spares a save that a trap starts while strays are searched", async () => {
  const token = randomUUID();
  const env = { ...process.env, GPUMESH_ATTEMPT_TOKEN: token };
  const children = [1, 2].map(() => spawn("sh", ["-c", "echo ready; read -r line"], { env }));
  const exits = Promise.all(children.map((child) => once(child, "exit")));
  await Promise.all(children.map(({ stdout }) => once(stdout, "data")));

  const members: unknown[] = [];
  const groups = [{ members: () => members }] as never;
  const asked = askUnguarded({
    cgroup: null,
    groups,
    tokenEntry: `GPUMESH_ATTEMPT_TOKEN=${token}`,
    since: 0,
  });
  members.push(children[0]?.pid);
  await asked;

  for (const { stdin } of children) stdin.destroy();
  await exits;
  expect(children.map(({ signalCode }) => signalCode)).toEqual([null, "SIGTERM"]);
});
