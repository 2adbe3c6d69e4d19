import { expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { withMissing } from "./gpu-inventory.ts";
import { readInventory } from "./inventory.ts";
import { readKnownGpus, writeKnownGpus } from "./known-gpus.ts";

const A100 = { name: "A100", memoryMiB: null, minorNumber: null, healthy: true, reasons: [], withheld: null };
const known = ["good", "lost", "removed"].map((uuid, index) => ({
  ...A100,
  uuid,
  index,
  pciBusId: `bus-${index}`,
}));

it("remembers the GPUs that the driver still has, until the next boot", () => {
  const file = `${makeFileTree({}).root}/gpus.json`;
  const told = {
    state: "read",
    driver: "550",
    gpus: known.slice(0, 1),
    lost: ["bus-1"],
    problems: [],
  } as const;
  writeKnownGpus(file, "first", withMissing(known, told));
  expect(readKnownGpus(file, "first").map(({ uuid }) => uuid)).toEqual(["good", "lost"]);
  expect(readKnownGpus(file, "second")).toEqual([]);
});

it("a daemon that does not find nvidia-smi calls no GPU lost", async () => {
  const { inventory } = await readInventory({
    timeoutMs: HANG_MS,
    env: { PATH: makeFileTree({}).root },
    known,
  });
  expect(inventory.gpus).toEqual([]);
});
