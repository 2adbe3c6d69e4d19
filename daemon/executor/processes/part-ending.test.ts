import { expect, it } from "vitest";
import { bootClockMs } from "../boot-clock.ts";
import type { CommandGroup } from "./command-group.ts";
import { endProcesses } from "./part-ending.ts";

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
      const endMs = bootClockMs() + KILL_MS;
      while (bootClockMs() <= endMs);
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
