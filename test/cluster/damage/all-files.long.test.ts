import { afterEach, beforeEach, expect, it } from "vitest";
import { Random } from "../../sim/random.ts";
import { BusyNode, DAMAGES, type Damage } from "./busy-node.ts";

const today = String(Math.floor(Date.now() / 86_400_000));
/** DAMAGE_FILES is a pattern of names. A file gets the same damage from a seed, whichever others are chosen. */
const { DAMAGE_SEED: seed = today, DAMAGE_FILES: pattern = "" } = process.env;

let node: BusyNode;
async function startNode(): Promise<void> {
  node = await BusyNode.start();
  await node.makeBusy();
}
beforeEach(startNode);
afterEach(() => node?.stop());

it(
  `a busy node survives the damage of each file in turn (DAMAGE_SEED=${seed})`,
  { timeout: 900_000 },
  async () => {
    const done = new Set<string>();
    const failed: string[] = [];
    // Some files appear only after a restart.
    const findNext = () =>
      [...node.files().keys()].find((name) => !done.has(name) && new RegExp(pattern).test(name));
    for (let name = findNext(); name !== undefined; name = findNext()) {
      const damage = new Random(`${seed} ${name}`).pick(Object.keys(DAMAGES) as Damage[]);
      const outcome = await node.survive(name, damage).catch(async (error: unknown) => {
        failed.push(`${name}, ${damage}`);
        await node.stop();
        await startNode();
        return String(error);
      });
      process.stdout.write(`${name}, ${damage}: ${outcome}\n`);
      done.add(name);
    }
    expect(failed).toEqual([]);
    expect(done.size).toBeGreaterThan(0);
  },
);

// These commands move the whole folder away, so one file stands for all that lead to them.
it("a voter with a damaged raft log joins again with the commands that it prints", async () => {
  expect(await node.survive("raft/CURRENT", "emptied", true)).toBe("needs a new join");
});
