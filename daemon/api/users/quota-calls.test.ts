import { beforeEach, expect, it } from "vitest";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf, storeOfMesh } from "../api.fixture.ts";
import { listQuotas, setQuota } from "./quota-calls.ts";

let store: MemoryStore;
beforeEach(async () => {
  store = await storeOfMesh();
});

it("sets quotas, lists them with their usage, and refuses invalid ones", async () => {
  const context = contextOf(store);
  const vision = { workspace: "vision", user: "", pool: "default" };
  await setQuota(context, { requestId: "quota-vision", ...vision, gpus: 8 });
  await setQuota(context, {
    requestId: "quota-speech",
    workspace: "speech",
    user: "",
    pool: "default",
    jobs: 2,
  });
  expect(await listQuotas(context, {}, caller("ann"))).toEqual({
    quotas: [
      { workspace: "speech", pool: "default", jobs: 2, gpusUsed: 0, jobsUsed: 0 },
      { workspace: "vision", pool: "default", gpus: 8, gpusUsed: 0, jobsUsed: 0 },
    ],
  });
  await setQuota(context, { requestId: "quota-jobs", ...vision, jobs: 3 });
  expect((await listQuotas(context, {}, caller("ann"))).quotas?.[1]).toMatchObject({ gpus: 8, jobs: 3 });
  await setQuota(context, { requestId: "quota-none", ...vision, gpus: -1, jobs: -1 });
  expect((await listQuotas(context, {}, caller("ann"))).quotas).toHaveLength(1);
  await expect(setQuota(context, { requestId: "quota-nothing", ...vision })).rejects.toThrow("no limit");
  await expect(setQuota(context, { requestId: "quota-below", ...vision, gpus: -2 })).rejects.toThrow("-2");
  await expect(
    setQuota(context, { requestId: "quota-bad-name", workspace: "a b", user: "", pool: "x" }),
  ).rejects.toThrow("is not a valid name");
});
