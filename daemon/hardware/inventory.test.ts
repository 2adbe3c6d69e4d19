import { describe, expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { readInventory } from "./inventory.ts";

describe("readInventory", () => {
  it("offers this machine, by default with one slot per CPU", async () => {
    const env = { PATH: "/nonexistent" };
    const { inventory, gpus } = await readInventory({ timeoutMs: HANG_MS, env });
    expect(gpus).toEqual({ state: "absent", driver: null, gpus: [], problems: [] });
    expect(inventory).toMatchObject({ slots: inventory.cpus, gpus: [], driver: null });
    expect(inventory.interfaces.map(({ address }) => address)).toContain("127.0.0.1");
    expect(Object.keys(inventory.interfaces[0] ?? {}).toSorted()).toEqual([
      "address",
      "cidr",
      "name",
      "speedMbps",
      "up",
    ]);
    expect((await readInventory({ timeoutMs: HANG_MS, env, slots: 3 })).inventory.slots).toBe(3);
  });
});
