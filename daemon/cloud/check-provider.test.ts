import { expect, it, vi } from "vitest";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import { checkProvider } from "./check-provider.ts";
import { failed, type Provider } from "./providers/provider.ts";
import { readExample } from "./providers/testing/examples.fixture.ts";

async function check(example: string, choices: object[], key = "value") {
  const create = vi.fn<Provider["create"]>(() => Promise.resolve({ kind: "done" }));
  const list: Provider["list"] = (_mesh, _signal, places) =>
    Promise.resolve(
      places?.[0]?.["zone"] === "down" ? failed("passing", "outage") : { kind: "machines", machines: [] },
    );
  const plan = {
    pool: "gpus",
    dedicated: { most: 1 },
    spot: { most: 1 },
    choices: choices.map((options) => ({ name: JSON.stringify(options), options })),
  } as unknown as PoolPlan;
  const record = { ...readExample(example), secrets: [{ name: "KEY", kept: "cloud-key" }] };
  const setup = { mesh: "m1", record, variables: { KEY: key }, plans: [plan] };
  const provider = { create, list, delete: vi.fn<Provider["delete"]>(), listEveryMs: 0, settleMs: 0 };
  const remarks = [];
  for await (const { result, message } of checkProvider(provider, setup, new AbortController().signal))
    if (result !== "ok") remarks.push(`${result}: ${message}`);
  return { remarks, orders: create.mock.calls.map(([order]) => order) };
}

it("never calls a create that declares no dry run", async () => {
  const { remarks, orders } = await check("gcloud", [{ zone: "a" }]);
  expect(orders).toEqual([]);
  expect(remarks).toContain("skipped: the provider has no dry run");
});

it("goes on after a choice that fails, and names an unknown key", async () => {
  const options = { zone: "a", resevation: "x" };
  const { remarks, orders } = await check("aws", [{ zone: "down" }, options]);
  expect(remarks).toEqual(["failed: outage", expect.stringMatching(/^failed: .* know resevation;/)]);
  expect(orders).toMatchObject([false, true].map((spot) => ({ spot, options, dryRun: true })));
});

it("names a missing secret", async () => {
  const { remarks } = await check("aws", [{}], "");
  expect(remarks).toEqual([expect.stringContaining("gpumesh secret set cloud-key")]);
});
