import { afterEach, beforeEach, expect, it } from "vitest";
import type { OpenExport } from "../../../proto/gen/gpumesh/v1/OpenExport.ts";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

/** A deleted pool stays for one more list, and an export that can end does so at the fourth look. Returns what happens. */
async function serve(open?: OpenExport): Promise<readonly string[]> {
  const happened: string[] = [];
  let [looks, lists] = [0, 0];
  await bench.serve({
    ListPools: (_, reply) => {
      const leaving = happened.includes("delete a100");
      if (leaving && ++lists === 2) happened.push("gone");
      const rented = lists < 2 ? [{ name: "a100", plan: {}, machines: [{ name: "m" }], leaving }] : [];
      reply(null, { pools: [{ name: "default" }, ...rented] });
    },
    PlanPoolDeletion: (_, reply) => {
      if (open && !open.stopped && ++looks === 4) happened.push("exported");
      reply(null, {
        runningJobs: 1,
        queuedJobs: 2,
        lastCopies: ["the results of job 7"],
        exports: open && looks < 4 ? [open] : [],
      });
    },
    DeletePool: ({ request }, reply) => {
      happened.push(`delete ${request.pool}`);
      reply(null, {});
    },
  });
  return happened;
}

it.each([
  ["a100", undefined, 0, ["delete a100"]],
  ["a100 --wait", undefined, 0, ["delete a100", "gone"]],
  ["--all --yes", { needsMachines: true }, 0, ["delete a100", "gone", "exported"]],
  ["--all --yes", { needsMachines: true, stopped: true }, 1, ["delete a100", "gone"]],
  ["--all --yes --now", { needsMachines: true }, 1, ["delete a100", "gone"]],
  ["a100 --all", undefined, 2, []],
  ["--yes", undefined, 2, []],
])(
  "gpumesh pool delete %s with the export %j exits with %i after %j",
  async (words, open, exitCode, expected) => {
    const happened = await serve(open);
    expect(await bench.run(["pool", "delete", ...words.split(" ")])).toMatchObject({ exitCode });
    expect(happened).toEqual(expected);
  },
);

it("gpumesh pool delete --all names the losses, and deletes nothing without a yes", async () => {
  const happened = await serve();
  const { exitCode, stderr } = await bench.run(["pool", "delete", "--all", "--now"], "\n");
  expect(stderr).toMatch(/the results of job 7 would be lost.\nDelete\?/);
  expect(stderr).toContain("1 running job will be queued again.\n2 queued jobs will not start");
  expect([exitCode, happened]).toEqual([1, []]);
});
