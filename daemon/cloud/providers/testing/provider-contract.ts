import { expect, it } from "vitest";
import type { MachineOrder, Provider } from "../provider.ts";

/** What a test suite needs of one provider. */
export interface ProviderUnderTest {
  readonly provider: Provider;
  /** The id of the mesh for which it makes machines. */
  readonly mesh: string;
  /** Admits the machine with this name; empty where nobody joins. */
  readonly joinToken: (name: string) => Promise<string>;
  /** Another mesh that uses the same account; absent where a provider belongs to one mesh. */
  readonly neighbour?: string;
}

const signal = new AbortController().signal;

/** What the mesh relies on, for every provider. */
export function itKeepsTheProviderContract(open: () => ProviderUnderTest): void {
  const order = async (name: string): Promise<MachineOrder> => ({
    name,
    mesh: open().mesh,
    pool: "cloud",
    size: "small",
    spot: false,
    gpus: 0,
    cpus: 1,
    memoryMiB: 1_024,
    joinToken: await open().joinToken(name),
    userData: "#!/bin/sh\ntrue\n",
  });
  const names = async (mesh = open().mesh): Promise<readonly string[]> => {
    const listing = await open().provider.list(mesh, signal);
    if (listing.kind === "failed") throw new Error(listing.problem.message);
    return listing.machines.filter(({ state }) => state !== "deleting").map(({ name }) => name);
  };

  it("makes one machine for a name, however often it is asked, and deletes it by that name", async () => {
    const { provider, mesh } = open();
    expect(await names()).toEqual([]);
    const first = await order("cloud-test-1");
    expect(await provider.create(first, signal)).toEqual({ kind: "done" });
    expect(await provider.create(first, signal)).toEqual({ kind: "done" });
    expect(await names()).toEqual(["cloud-test-1"]);
    expect(await provider.delete("cloud-test-1", mesh, signal)).toEqual({ kind: "done" });
    expect(await provider.delete("cloud-test-1", mesh, signal)).toEqual({ kind: "done" });
    expect(await names()).toEqual([]);
  });

  it("deletes no machine but the one that it is told, and shows each mesh only its own", async () => {
    const { provider, mesh, neighbour } = open();
    for (const name of ["cloud-test-2", "cloud-test-3"])
      expect(await provider.create(await order(name), signal)).toEqual({ kind: "done" });
    if (neighbour !== undefined) {
      const theirs = { ...(await order("cloud-next-1")), mesh: neighbour };
      expect(await provider.create(theirs, signal)).toEqual({ kind: "done" });
      expect(await names(neighbour)).toEqual(["cloud-next-1"]);
    }
    expect((await names()).toSorted()).toEqual(["cloud-test-2", "cloud-test-3"]);
    expect(await provider.delete("cloud-test-2", mesh, signal)).toEqual({ kind: "done" });
    expect(await names()).toEqual(["cloud-test-3"]);
    expect(await provider.delete("cloud-test-3", mesh, signal)).toEqual({ kind: "done" });
    if (neighbour === undefined) return;
    expect(await names(neighbour)).toEqual(["cloud-next-1"]);
    expect(await provider.delete("cloud-next-1", neighbour, signal)).toEqual({ kind: "done" });
  });
}
