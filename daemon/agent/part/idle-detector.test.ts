import { beforeEach, describe, expect, it } from "vitest";
import type { JobSpec } from "../../../model/job/job.ts";
import { jobSpec } from "../testing/agent.fixture.ts";
import { IdleDetector, type Work } from "./idle-detector.ts";

const MINUTE = 60_000;

/** A part that is looked at once a minute, and counts as still after ten. `work` is what its commands have done so far. */
class Scenario {
  readonly work = new Map<string, { outputBytes: number; cpuMs: number } | null>();
  gpusUsedAt = -Infinity;
  isGpuBusy = false;
  now = MINUTE;
  readonly #detector: IdleDetector;

  constructor(spec: JobSpec, partIndex: number) {
    this.#detector = new IdleDetector({ spec, partIndex }, 10 * MINUTE, this.now);
  }

  /** Each minute `happen` may add to the work. */
  pass(minutes: number, happen: () => void = () => undefined): ReturnType<IdleDetector["activity"]> {
    for (let left = minutes; left > 0; left -= 1) {
      this.now += MINUTE;
      happen();
      const found = [...this.work].map(([name, work]) => [name, work && { ...work }] as const);
      this.#detector.look(this.now, new Map<string, Work | null>(found), {
        idleMs: this.now - this.gpusUsedAt,
        isBusy: this.isGpuBusy,
      });
    }
    return this.#detector.activity(0);
  }
}

describe("a part whose ranks are commands of their own", () => {
  let part: Scenario;
  const first = { outputBytes: 0, cpuMs: 0 };
  const second = { outputBytes: 0, cpuMs: 0 };
  beforeEach(() => {
    part = new Scenario(jobSpec(1, 2), 0);
    part.work.set("task-0", first).set("task-1", second);
  });

  it("names the command that does nothing while another one computes or prints something", () => {
    expect(part.pass(9, () => (first.cpuMs += 1_000))).toBeNull();
    const alone = { text: "no output or CPU time from task-1 since 1970-01-01T00:02:00Z", stillSinceMs: 0 };
    expect(part.pass(2, () => (first.outputBytes += 1))).toEqual(alone);
    // Threads that only wait use up to a hundredth of a CPU.
    expect(part.pass(9, () => (first.cpuMs += 500))).toEqual(alone);
    expect(part.pass(1)).toEqual({ text: `${alone.text}; the same from 1 more`, stillSinceMs: 12 * MINUTE });
    expect(part.pass(1, () => (second.outputBytes += 1))).toMatchObject({ stillSinceMs: 0 });
  });

  it("does not count as still while one of its GPUs is in use", () => {
    part.pass(20, () => (part.gpusUsedAt = part.now));
    expect(part.pass(9)).toMatchObject({ stillSinceMs: 0 });
    expect(part.pass(1)).toMatchObject({ stillSinceMs: 21 * MINUTE });
  });

  it("counts as still if its ranks spin in silence while its GPUs wait", () => {
    const spin = (): void => [first, second].forEach((work) => (work.cpuMs += MINUTE));
    expect(part.pass(20, spin)).toBeNull();
    part.isGpuBusy = true;
    expect(part.pass(9, spin)).toBeNull();
    const text = "no output since 1970-01-01T00:21:00Z, while the GPUs look busy but draw near-idle power";
    expect(part.pass(1, spin)).toEqual({ text, stillSinceMs: 21 * MINUTE });
    first.outputBytes += 1;
    expect(part.pass(10, spin)).toBeNull();
    part.gpusUsedAt = part.now;
    expect(part.pass(9, spin)).toBeNull();
  });

  it("does not count as still if its work cannot be measured", () => {
    part.work.set("task-0", null).set("task-1", null);
    expect(part.pass(20)).toBeNull();
  });
});

describe("a part under mpirun", () => {
  const toolkit = { kind: "customMpi", commandLine: "train", processCount: 6 } as const;
  const spec = { ...jobSpec(1, 2), nodeCount: 2, toolkit };

  it("has its ranks in one command", () => {
    const part = new Scenario(spec, 1);
    part.work.set("rsh-0123456789abcdef", { outputBytes: 0, cpuMs: 0 });
    const text = "no output or CPU time from ranks 3 to 5 since 1970-01-01T00:02:00Z";
    expect(part.pass(11)).toEqual({ text, stillSinceMs: 2 * MINUTE });
  });

  it("has no command to name before mpirun reaches its node, and counts as still", () => {
    expect(new Scenario(spec, 1).pass(10)).toEqual({ text: "", stillSinceMs: MINUTE });
  });
});
