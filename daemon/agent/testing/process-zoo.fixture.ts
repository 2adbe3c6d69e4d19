import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { afterEach, describe, expect, it } from "vitest";
import type { ProcessHarness } from "../../executor/testing/process-executor-harness.ts";
import type { ProcessExecutorOptions } from "../../executor/process-executor.ts";
import { liveProcess } from "../../executor/processes/processes.ts";
import { afterwards, cleanUp } from "./agent.fixture.ts";
import { GpuNode } from "./gpu-node.fixture.ts";

type Cgroups = NonNullable<ProcessExecutorOptions["cgroups"]>;

const FOREVER = "exec sleep 1000";
/** Each inherits the GPU from its rank. */
const ANIMALS = {
  "forks twice": `( ( ${FOREVER} ) & ) &`,
  "leaves the session": `setsid sh -c '${FOREVER}' &`,
  "ignores signals": `( trap '' TERM HUP INT; ${FOREVER} ) &`,
  "loses its parent": `sh -c '(${FOREVER}) & exit 0'`,
  "stands still": `sh -c 'kill -s STOP $$' &`,
  "forks all the time": `( trap '' TERM; while :; do (sleep 0.05) & wait; done ) &`,
};
const zoo = [...Object.values(ANIMALS), "trap '' TERM", FOREVER].join("\n");
/** Removes every mark by which it could be known, except its cgroup; without `prlimit` also except its limit. */
const strangerWith = (prlimit: string): string => `(env -i ${prlimit} setsid sleep 1000 &)\n`;
/**
 * A shell that cannot fork exits, so a plain fork bomb ends soon. Here each shell that has forked stays, and reaps no
 * child.
 */
const BOMB = "boom() { boom & boom & exec sleep 60; }; boom";

/**
 * Registers tests for the processes that jobs leave behind on a node, and for those of others.
 *
 * @param prlimit how a job changes its limit for real-time computing; empty if the image has no program for that
 */
export function testProcessZoo(
  open: (cgroups: Cgroups) => ProcessHarness,
  prlimit = "prlimit --rttime=9000000000",
): void {
  const stranger = strangerWith(prlimit);
  afterEach(cleanUp);

  describe.each(["auto", "version1", "off"] as const)("the process zoo, with cgroups: %s", (cgroups) => {
    it("has ended before its GPU is offered again, and no process of others is touched", async () => {
      const node = await GpuNode.start("n1", open(cgroups));
      const attempt = await node.prepare(1, zoo);
      const token = `${attempt.launch.token}.n1`;
      const others = [
        bystander(`exec 9>>${node.device(1)}; exec sleep 1000`),
        bystander("exec sleep 1000", { GPUMESH_ATTEMPT_TOKEN: `${token}0` }),
        bystander("exec sleep 1000", { OTHER: `GPUMESH_ATTEMPT_TOKEN=${token}` }),
      ];
      await node.start(attempt);
      await node.isUsedBy(Object.keys(ANIMALS).length + 1);
      const inmates = await node.users(0);
      await node.stop(attempt);
      expect(await node.users(0)).toEqual([]);
      expect(inmates.filter((pid) => liveProcess(pid) !== undefined)).toEqual([]);
      expect(node.withheld(0)).toBeNull();
      for (const other of others) expect([other.exitCode, other.signalCode]).toEqual([null, null]);
    });
  });

  describe("a process that removes every mark of its attempt", () => {
    it("ends with the attempt if its cgroup names it", async () => {
      const node = await GpuNode.start("n1", open("auto"));
      const attempt = await node.prepare(1, `${stranger} ${FOREVER}`);
      await node.start(attempt);
      await node.isUsedBy(2);
      // Until then it still has the marks.
      await expect.poll(async () => (await node.users(0)).filter(leadsSession).length).toBe(2);
      await node.stop(attempt);
      expect(await node.users(0)).toEqual([]);
      expect(node.withheld(0)).toBeNull();
    });

    it("is left alone if nothing names it, and its GPU is not offered until it has ended", async (context) => {
      if (prlimit === "") context.skip("the image has no prlimit, so its limit names it");
      const node = await GpuNode.start("n1", open("off"));
      const attempt = await node.prepare(1, `${stranger} ${FOREVER}`);
      await node.start(attempt);
      await node.isUsedBy(2);
      // Until then it still has the marks.
      await expect.poll(async () => (await node.users(0)).filter(leadsSession).length).toBe(2);
      await node.stop(attempt);
      const [left = 0, ...more] = await node.users(0);
      expect(more).toEqual([]);
      expect(node.withheld(0)).toMatchObject({
        kind: "foreign",
        reason: expect.stringContaining(`(pid ${left},`),
      });
      process.kill(left, "SIGKILL");
      await expect.poll(() => node.withheld(0)).toBeNull();
    });
  });

  it("a fork bomb stays within its limit, and ends completely", async (context) => {
    const node = await GpuNode.start("n1", open("auto"));
    if (!node.hasLimits) context.skip("no control group counts processes here");
    const attempt = await node.prepare(1, BOMB, { processes: 200 });
    await node.start(attempt);
    await node.isUsedBy(50);
    expect((await node.users(0)).length).toBeLessThanOrEqual(200);
    expect(spawnSync("true").status).toBe(0);
    await node.stop(attempt);
    expect(await node.users(0)).toEqual([]);
  });
}

function bystander(script: string, env: Readonly<Record<string, string>> = {}): ChildProcess {
  const child = spawn("sh", ["-c", script], { env: { PATH: "/usr/bin:/bin", ...env }, stdio: "ignore" });
  afterwards(() => child.kill("SIGKILL"));
  return child;
}

function leadsSession(pid: number): boolean {
  return liveProcess(pid)?.session === pid;
}
