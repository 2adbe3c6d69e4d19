// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Job } from "../../cli/client/client.ts";
import { Lab } from "./lab.ts";

const ITEMS = 100_000;
const BROKEN = [12_345, 50_000, 99_999];

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start();
});
afterAll(() => lab?.remove());

it("100,000 items, three of which crash the script, have one output each although a node is killed", async ({
  onTestFailed,
}) => {
  const shell = await lab.checkOut("scoring");
  await shell(`mkdir in && for n in $(seq ${ITEMS}); do echo $n >in/$n.txt; done`);
  await shell(`for n in ${BROKEN.join(" ")}; do echo broken >in/$n.txt; done`);
  let output = "";
  onTestFailed(async () => console.error(`${output}\n${await lab.diagnose("map")}`));
  const ended = shell(
    "gpumesh map --over 'in/*.txt' --batch 1000 -- python score.py {items}; echo exit $?",
    (piece) => (output += piece),
  );
  await expect.poll(() => output, { timeout: 600_000 }).toMatch(/ items\/s, .* left|exit \d/);

  // This node has outputs, which must then come from their copies.
  const { id } = await lab.job("map");
  const tasks = async (): Promise<readonly Job[]> =>
    (JSON.parse(await shell(`gpumesh job list --array ${id} --state succeeded -o json`)) as { jobs: Job[] })
      .jobs;
  await lab.machine((await tasks())[0]?.attempts[0]?.parts[0]?.node ?? "").off();
  await ended;
  expect(output).toContain("99997 of 100000 items done, 3 failed");
  for (const item of BROKEN) expect(output).toContain(`failed: in/${item}.txt`);
  expect(output).toContain("exit 1");

  expect(await shell("gpumesh job files get map --to got; echo exit $?")).toContain("exit 1");
  const good = Array.from({ length: ITEMS }, (_, nth) => nth + 1).filter((item) => !BROKEN.includes(item));
  const lines = async (line: string) => (await shell(line)).trim().split(/\s+/);
  expect(await lines("ls -A got")).toEqual(["failed-items.txt", "scores", "stdout.txt"]);
  expect(await lines("cat got/failed-items.txt")).toEqual(BROKEN.map((item) => `in/${item}.txt`));
  expect(await lines("ls -A got/scores | wc -l")).toEqual([String(good.length)]);
  expect(await lines("cd got/scores && grep -r . | sort -n")).toEqual(
    good.map((item) => `${item}.txt:${2 * item}`),
  );
  expect(await lines("sort -n got/stdout.txt")).toEqual(good.map(String));
});
