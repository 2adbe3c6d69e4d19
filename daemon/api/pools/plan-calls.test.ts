import { beforeEach, expect, it } from "vitest";
import type { PoolPlan__Output } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import type { PlanScaling } from "../../../scheduler/explain/decision.ts";
import { jobId, nodeId, poolId } from "../../../model/ids.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import type { ApiContext } from "../api-context.ts";
import { caller, contextOf, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { planPoolBy } from "./scaling-plan-calls.ts";
import { changePool, createPool, deletePool, presentPlan } from "./plan-calls.ts";
import { drainNodes, resumeNodes } from "../nodes/drain-calls.ts";
import { listPools } from "./pool-calls.ts";
import { setPool } from "./pool-file-calls.ts";
import { setProvider } from "./provider-calls.ts";

let store: MemoryStore;
let context: ApiContext;
beforeEach(async () => {
  store = await storeOfMesh();
  context = contextOf(store, { ownProviders: ["local"] });
});

const shape: PoolPlan__Output = { cpus: 4, memoryMib: 8_192, dedicatedLeast: 0, dedicatedMost: 2 };
const create = (plan: PoolPlan__Output, requestId = "create-cloud"): Promise<unknown> =>
  createPool(context, { requestId, pool: "cloud", plan });

it("deletes no pool whose machine may vote, because that machine would stay for ever", async () => {
  await create(shape);
  await propose(store, { kind: "askMachine", at: NOW, pool: poolId("cloud"), spot: false });
  const [name = ""] = store.view().cloud.machines.keys();
  await propose(store, {
    kind: "addJoinToken",
    at: NOW,
    id: "token",
    secretHash: "hash",
    expiresAt: NOW + 1,
  });
  const admission = { requestId: "admit", node: nodeId(name), tokenId: "token", secretHash: "hash" };
  await propose(store, { kind: "admitNode", at: NOW, ...admission });
  await propose(store, {
    kind: "setVote",
    at: NOW,
    requestId: "vote",
    node: nodeId(name),
    vote: "automatic",
  });
  await expect(
    deletePool(context, { requestId: "delete-cloud", pool: "cloud", atOnce: true }),
  ).rejects.toThrow(`gpumesh mesh demote ${name}`);
});

it("makes a pool once, and changes its plan", async () => {
  await create(shape);
  await create(shape);
  await expect(create(shape, "create-again")).rejects.toThrow("pool cloud exists");
  await changePool(context, { requestId: "resize-cloud", pool: "cloud", change: { dedicatedMost: 3 } });
  const { pools = [] } = await listPools(context, {}, caller("ann"));
  const plan = { provider: "local", cpus: 4, dedicatedLeast: 0, dedicatedMost: 3, spotMost: 0 };
  expect(pools.find(({ name }) => name === "cloud")).toMatchObject({ nodes: 0, plan, trouble: "" });
  await deletePool(context, { requestId: "delete-cloud", pool: "cloud", atOnce: false });
  expect(store.view().cloud.plans.size).toBe(0);
});

it("a pool that is deleted and created again is fair", async () => {
  const preemption = async (): Promise<unknown> =>
    (await listPools(context, {}, caller("ann"))).pools?.find(({ name }) => name === "cloud")?.preemption;
  await create(shape);
  const request = { requestId: "by-priority", pool: "cloud", poolFile: "preemption: priority" };
  await setPool(context, request, caller("ann"));
  expect(await preemption()).toBeUndefined();
  await deletePool(context, { requestId: "delete-cloud", pool: "cloud", atOnce: false });
  await create(shape, "create-again");
  expect(await preemption()).toBe("fair");
});

it("names what is missing or wrong in a plan", async () => {
  await expect(create({ dedicatedMost: 1 })).rejects.toThrow("--cpus and --memory");
  await expect(create({ ...shape, dedicatedLeast: 3 })).rejects.toThrow(
    "--dedicated 3-2: the minimum is above",
  );
  await expect(create({ ...shape, dedicatedMost: 0 })).rejects.toThrow(
    "minimum and maximum number of machines",
  );
  await expect(create({ ...shape, provider: "locl" })).rejects.toThrow("local");
  const program = "#!/bin/sh\n";
  const provider = {
    name: "mine",
    create: program,
    delete: program,
    list: program,
    secrets: {},
    azure: null,
  };
  await setProvider(context, { requestId: "set-provider", name: "mine", provider });
  await expect(create(shape)).rejects.toThrow("--provider local or mine");
  const bad = { ...provider, list: "echo" };
  await expect(setProvider(context, { requestId: "set-worse", name: "mine", provider: bad })).rejects.toThrow(
    "program list must be a script",
  );
});

it("asks what the pool would make for a job file, and whether the job runs there at all", async () => {
  await create({ ...shape, pricePerHour: 2, spotPricePerHour: 0.5 });
  // The first job of each request gets no machine.
  const planScaling: PlanScaling = (_view, _pool, _now, supposed) => ({
    machines: supposed.map(() => ({ name: null, spot: true, action: "order", at: null, reason: "needed" })),
    unserved: [jobId(999), ...supposed.slice(0, 1).map(({ id }) => id)],
  });
  const plan = (job: object | null, array = "") => {
    const request = {
      requestId: "",
      jobFile: JSON.stringify(job),
      array,
      secrets: {},
      azure: null,
      code: null,
    };
    return planPoolBy(planScaling)(
      context,
      { pool: "cloud", job: job === null ? null : request },
      caller("alice"),
    );
  };
  const job = { nodeCount: 1, customToolkitSettings: { commandLine: "hostname" } };
  const order = { name: "", spot: true, action: "order", atMs: 0, reason: "needed" };
  expect(await plan(null)).toMatchObject({ machines: [], unserved: [999], pricePerHour: 2 });
  expect(await plan({ ...job, pool: "cloud" })).toMatchObject({ machines: [order], unserved: [999, 0] });
  expect(await plan({ ...job, pool: "cloud" }, "0-9%2")).toMatchObject({
    machines: [order, order],
    costPerHour: 1,
  });
  expect((await plan({ pool: "cloud" })).faults).toHaveLength(1);
  await expect(plan(job)).rejects.toThrow(
    'the job is for pool default, not cloud: set "pool: cloud" in the job file',
  );
});

it("drains a pool that has no nodes yet, and says so until users resume it", async () => {
  await create(shape);
  const drain = { requestId: "drain-cloud", nodes: [], reason: "budget", deadlineAfterMs: 0 };
  await drainNodes(context, { ...drain, pool: "cloud" }, caller("alice"));
  const trouble = async (): Promise<string | undefined> =>
    (await listPools(context, {}, caller("ann"))).pools?.find(({ name }) => name === "cloud")?.trouble;
  expect(await trouble()).toBe(
    "pool cloud was drained by alice: budget; to resume it: gpumesh pool resume cloud",
  );
  await resumeNodes(context, { requestId: "resume-cloud", nodes: [], pool: "cloud" });
  expect(await trouble()).toBe("");
  const unknown = { ...drain, requestId: "drain-clod", pool: "clod" };
  await expect(drainNodes(context, unknown, caller("alice"))).rejects.toThrow("did you mean cloud?");
  const both = { ...drain, requestId: "drain-both", nodes: ["one"], pool: "cloud" };
  await expect(drainNodes(context, both, caller("alice"))).rejects.toThrow("give nodes or a pool, not both");
});

it("sets the order of a pool's queue", async () => {
  const set = (poolFile: string, requestId: string): Promise<unknown> =>
    setPool(context, { requestId, pool: "default", poolFile }, caller("root"));
  const order = async (): Promise<unknown> => (await listPools(context, {}, caller("ann"))).pools?.[0]?.order;
  await set("order: arrival", "by-arrival");
  expect(await order()).toBe("arrival");
  await set("order: need", "order-by-need");
  await set("{}", "order-no-task");
  expect(await order()).toBe("need");
  expect(await set("order: size", "unknown-order")).toMatchObject({
    faults: [{ path: "order", found: '"size"', allowed: "need or arrival" }],
  });
});

it("keeps the options of a pool's VMs until they are emptied", async () => {
  const plan = { ...shape, image: "gpu", diskGib: 256 };
  await expect(create({ ...plan, securityType: "off" })).rejects.toThrow("must be Standard or TrustedLaunch");
  await create(plan);
  const update = async (requestId: string, change: PoolPlan__Output): Promise<unknown> => {
    await changePool(context, { requestId, pool: "cloud", change });
    return [...store.view().cloud.plans.values()][0]?.vm;
  };
  expect(await update("update-one", { image: "", scaleSet: "ib" })).toEqual({ diskGib: 256, scaleSet: "ib" });
  expect(await update("update-two", { diskGib: 0, scaleSet: "" })).toEqual({});
});

it("refuses a power-off after a short time, and for the local provider", async () => {
  const plan = { ...shape, powerOffAfterSeconds: 600 };
  await expect(create({ ...plan, powerOffAfterSeconds: 599 })).rejects.toThrow("10 minutes or more");
  await expect(create(plan)).rejects.toThrow("leave out --power-off-after");
});

it("names the cause of a failed machine also after the back-off", async () => {
  await create(shape);
  const plan = store.view().cloud.plans.get(poolId("cloud")) ?? expect.unreachable();
  const failures = { rounds: 1, at: NOW, cause: "machine m failed: no driver" };
  for (const now of [NOW, NOW + 60_000])
    expect(presentPlan({ ...plan, failures }, [], new Map(), now).trouble).toContain(failures.cause);
});
