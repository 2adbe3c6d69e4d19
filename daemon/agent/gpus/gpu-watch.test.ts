import { afterEach, describe, expect, it, vi } from "vitest";
import { until } from "../../executor/testing/process-executor-harness.ts";
import { afterwards, cleanUp, gpu, nodeFacts } from "../testing/agent.fixture.ts";
import { GpuResets } from "./gpu-resets.ts";
import type { GpuUser, GpuUsers } from "./gpu-users.ts";
import type { GpuHolder } from "./gpu-watch.ts";
import { GpuWatch } from "./gpu-watch.ts";

const bob: GpuUser = { gpuUuid: "GPU-0", kind: "other", who: "python (pid 7, user bob)" };
const first: GpuHolder = { name: "1.1", gpus: ["GPU-0", "GPU-1"], gpuPart: null };
const second: GpuHolder = { name: "2.1", gpus: ["GPU-1"], gpuPart: null };
const wanted = new AbortController().signal;
/** Asks for an answer at once, without waiting for processes to leave the GPUs. */
const hurried = AbortSignal.abort();

afterEach(cleanUp);
afterEach(() => void vi.useRealTimers());

/** A node with two GPUs, and the changes that its watch reported. */
function node(...users: readonly GpuUser[]) {
  const machine = {
    users: { kind: "known", users } as GpuUsers,
    holders: [first] as readonly GpuHolder[],
    memoryUsedMiB: null as number | null,
    looks: 0,
  };
  const changes: unknown[] = [];
  const watch = new GpuWatch({
    facts: () => nodeFacts("n1", [gpu(0), gpu(1)]),
    users: async () => {
      machine.looks += 1;
      return machine.users;
    },
    sample: () => ({ gpuPercent: 0, memoryUsedMiB: machine.memoryUsedMiB }),
    idleMs: (uuid) => (uuid === gpu(0).uuid ? 5_000 : Infinity),
    refresh: async () => {},
    holders: () => machine.holders,
    onChange: () => changes.push(withheld()),
  });
  const withheld = () => watch.facts().inventory.gpus.map((each) => each.withheld?.kind ?? null);
  afterwards(() => watch.stop());
  return { machine, watch, changes };
}

describe("the GPUs of an attempt", () => {
  it("are idle since the last use of any of them", () => {
    const { watch } = node();
    expect(watch.idleMs({ ...first, gpus: [gpu(1).uuid, gpu(0).uuid] })).toBe(5_000);
    expect(watch.idleMs({ ...first, gpus: [] })).toBe(Infinity);
  });

  it("are free when nobody uses them", async () => {
    const { watch, changes } = node();
    expect(await watch.refusal(first, wanted)).toBeNull();
    expect(changes).toEqual([]);
  });

  it("are free while an earlier holder only copies its results or its last checkpoint", async () => {
    const { machine, watch, changes } = node();
    machine.holders = [first, second];
    await watch.release(first);
    expect(await watch.refusal(second, hurried)).toBeNull();
    expect(changes).toEqual([]);
  });

  it.each([
    ["releases them", null],
    ["does not die", "attempt 1.1 has not ended on this node"],
  ])("are awaited through the grace period of an earlier holder that then %s", async (_, expected) => {
    vi.useFakeTimers();
    const { machine, watch, changes } = node();
    const ending = { ...first, isEnding: true };
    machine.holders = [ending, second];
    const refusal = watch.refusal(second, wanted);
    await vi.advanceTimersByTimeAsync(30_000);
    expect(changes).toEqual([]);
    if (expected === null) await watch.release(ending);
    await vi.advanceTimersByTimeAsync(91_000);
    expect(await refusal).toBe(expected);
  });

  it("are refused, and not offered, while others use one", async () => {
    const { watch, changes } = node(bob);
    expect(await watch.refusal(first, wanted)).toBe("GPU 0: used by python (pid 7, user bob)");
    await watch.release(first);
    expect(changes).toEqual([["foreign", null]]);
  });

  it("are refused, and all other GPUs in use are withheld with them", async () => {
    const { machine, watch, changes } = node(bob, { ...bob, gpuUuid: "GPU-1" });
    const third: GpuHolder = { name: "3.1", gpus: ["GPU-0"], gpuPart: null };
    machine.holders = [third];
    expect(await watch.refusal(third, wanted)).toContain("GPU 0: used by");
    expect(changes.at(-1)).toEqual(["foreign", "foreign"]);
  });

  it.each<[string, GpuUsers, string]>([
    ["nobody can say who uses them", { kind: "unknown", reason: "nvidia-smi hangs" }, "nvidia-smi hangs"],
    [
      "the driver names a process that is not there",
      { kind: "known", users: [{ ...bob, kind: "unseen", who: "python (pid 7)" }] },
      "python (pid 7), which either runs in a container that the daemon cannot see, or has died",
    ],
    [
      "another attempt uses them without permission",
      {
        kind: "known",
        users: [bob, { ...bob, kind: "part", attempt: "3.1", who: "python (pid 8) of attempt 3.1" }],
      },
      "used by python (pid 8) of attempt 3.1, which was not allocated this GPU",
    ],
  ])("are in quarantine when %s", async (_, users, reason) => {
    const { machine, watch, changes } = node();
    machine.users = users;
    expect(await watch.refusal(first, hurried)).toContain(reason);
    expect(changes).toEqual([["quarantined", users.kind === "unknown" ? "quarantined" : null]]);
  });

  it("are looked at until processes that have died have left them", async () => {
    const { machine, watch, changes } = node({ ...bob, kind: "unseen" });
    const released = watch.release(first);
    await until(() => machine.looks === 1);
    machine.users = { kind: "known", users: [] };
    await released;
    expect([machine.looks, changes]).toEqual([2, []]);
  });

  it("are not given to the next attempt before the earlier one has ended here", async () => {
    const { machine, watch } = node();
    machine.holders = [first, second];
    let answer: string | null | undefined;
    const asked = watch.refusal(second, wanted).then((refusal) => (answer = refusal));
    await watch.refusal(first, wanted);
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(answer).toBeUndefined();
    machine.holders = [second];
    await asked;
    expect(answer).toBeNull();
  });
});

describe("a GPU that attempts share", () => {
  const sharer = (name: string, thousandths: number): GpuHolder => {
    return { name, gpus: ["GPU-0"], gpuPart: { kind: "fraction", thousandths } };
  };
  const [half, other] = [sharer("1.1", 500), sharer("2.1", 500)];
  const userOf = ({ name }: GpuHolder): GpuUser => {
    return { gpuUuid: "GPU-0", kind: "part", attempt: name, who: `python of attempt ${name}` };
  };

  it("is free for one attempt while the others use it, but not while processes of others do", async () => {
    const { machine, watch, changes } = node(userOf(half));
    machine.holders = [half, other];
    expect(await watch.refusal(other, wanted)).toBeNull();
    machine.users = { kind: "known", users: [userOf(half), userOf(other)] };
    await watch.start();
    expect(changes).toEqual([]);
    machine.users = { kind: "known", users: [userOf(half), bob] };
    expect(await watch.refusal(other, wanted)).toBe("GPU 0: used by python (pid 7, user bob)");
  });

  it("is looked at until an ended attempt has left it, also while the others use it", async () => {
    const { machine, watch, changes } = node(userOf(half), userOf(other));
    machine.holders = [half, other];
    const released = watch.release(half);
    await until(() => machine.looks === 1);
    machine.users = { kind: "known", users: [userOf(other)] };
    await released;
    expect([machine.looks, changes]).toEqual([2, []]);
  });

  it("is given to no more attempts than fit on it, whatever the leader believes", async () => {
    const { machine, watch } = node();
    const third = sharer("3.1", 1);
    machine.holders = [half, other, third];
    const asked = watch.refusal(third, wanted);
    await watch.refusal(other, wanted);
    expect(machine.looks).toBe(1);
    machine.holders = [other, third];
    expect(await asked).toBeNull();
  });
});

describe("the GPUs that no attempt holds", () => {
  it("are looked at again soon if processes still use them after an attempt", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { machine, watch, changes } = node();
    await watch.start();
    machine.users = { kind: "known", users: [bob] };
    await watch.release(first);
    machine.holders = [];
    machine.users = { kind: "known", users: [] };
    await vi.advanceTimersByTimeAsync(1_999);
    expect(changes).toEqual([["foreign", null]]);
    await vi.advanceTimersByTimeAsync(1);
    expect(changes.at(-1)).toEqual([null, null]);
  });

  it("are looked at from the start, and offered again when they are free", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { machine, watch, changes } = node(bob, { ...bob, gpuUuid: "GPU-1" });
    machine.holders = [second];
    await watch.start();
    expect(changes).toEqual([["foreign", null]]);
    machine.users = { kind: "known", users: [] };
    await vi.advanceTimersByTimeAsync(2_000);
    expect(changes).toEqual([
      ["foreign", null],
      [null, null],
    ]);
    machine.users = { kind: "known", users: [bob] };
    await vi.advanceTimersByTimeAsync(15_000);
    expect(changes.at(-1)).toEqual(["foreign", null]);
  });

  it("are looked at when the samples show a change of memory use, and every few minutes", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    const { machine, watch, changes } = node();
    machine.holders = [];
    machine.memoryUsedMiB = 3;
    await watch.start();
    await vi.advanceTimersByTimeAsync(290_000);
    expect(machine.looks).toBe(1);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(machine.looks).toBe(2);
    machine.users = { kind: "known", users: [bob] };
    machine.memoryUsedMiB = 700;
    await vi.advanceTimersByTimeAsync(15_000);
    expect(changes).toEqual([["foreign", null]]);
  });
});

it("a long list of a GPU's users is cut, with the number of the rest", async () => {
  const users = [1, 2, 3, 4, 5].map((pid) => ({ ...bob, who: `p${pid}` }));
  expect(await node(...users).watch.refusal(first, wanted)).toBe("GPU 0: used by p1, p2, p3 and 2 more");
});

it.each([
  ["before", -1_000, []],
  ["during", 1_000, [["foreign", null]]],
  ["after", 3_000, []],
])(
  "an open device file counts only for a leftover: a process that started %s the attempt",
  async (_, afterMs, expected) => {
    vi.useFakeTimers();
    const { watch, changes } = node({ ...bob, kind: "stray", startedAtMs: performance.now() + afterMs });
    expect(await watch.refusal(first, wanted)).toBeNull();
    await vi.advanceTimersByTimeAsync(2_000);
    await watch.release(first);
    expect(changes).toEqual(expected);
  },
);

it("a tolerated process is shown, and its GPU is offered", async () => {
  const { watch } = node({ ...bob, kind: "tolerated" });
  expect(await watch.refusal(first, wanted)).toBeNull();
  expect(watch.facts().inventory.gpus[0]?.reasons).toEqual(["shared with python (pid 7, user bob)"]);
});

it("memory of an unlisted process keeps a whole GPU from an attempt", async () => {
  const { watch, changes } = node({ ...bob, kind: "unlisted" });
  await watch.refusal(first, hurried);
  expect(changes).toEqual([["quarantined", null]]);
});

describe("a reset", () => {
  const request = { requestId: "one", node: "n1", gpus: ["0"], mig: "off" };

  it("runs once and alone, with its GPU withheld and no reading beside it", async () => {
    const { machine, watch, changes } = node();
    machine.holders = [second];
    const end = Promise.withResolvers<undefined>();
    const reset = vi.fn<() => Promise<void>>(() => end.promise);
    const resets = new GpuResets(watch, reset);
    resets.answer(request);
    const refusal = watch.refusal(second, wanted);
    await until(() => changes.length > 0);
    expect([resets.answer(request), changes, machine.looks]).toEqual([
      { done: false },
      [["quarantined", null]],
      0,
    ]);
    expect(resets.answer({ ...request, requestId: "two" }).failure).toContain("another reset");
    end.resolve(undefined);
    await until(() => resets.answer(request).done === true);
    expect([await refusal, changes.at(-1)]).toEqual([null, [null, null]]);
    expect(reset.mock.calls).toEqual([[[gpu(0)], false]]);
  });

  it("spares the excluded GPUs", async () => {
    const { machine, watch } = node();
    machine.holders = [];
    const reset = vi.fn<() => Promise<void>>(async () => {});
    const resets = new GpuResets(watch, reset, (all) => all.slice(0, 1));
    await expect.poll(() => resets.answer({ ...request, gpus: [] })).toEqual({ done: true });
    expect(reset.mock.calls).toEqual([[[gpu(0)], false]]);
    await expect
      .poll(() => resets.answer({ ...request, requestId: "two", gpus: ["1"] }).failure)
      .toContain("the node has: 0");
  });

  it.each([
    [[], "attempt 1.1 holds GPU 0: let it end, or run gpumesh node drain n1 --move"],
    [["7"], 'there is no GPU "7"; the node has: 0, 1'],
  ])("of %j is refused: %s", async (gpus, failure) => {
    const resets = new GpuResets(node().watch, async () => {});
    await expect.poll(() => resets.answer({ ...request, gpus })).toEqual({ done: true, failure });
  });
});
