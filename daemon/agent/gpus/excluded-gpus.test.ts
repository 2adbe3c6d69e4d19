import { expect, it } from "vitest";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { gpu } from "../testing/agent.fixture.ts";
import { excludeGpus } from "./excluded-gpus.ts";

/** Starts a daemon on a machine with these cards, and returns the cards that it offers. */
function machine() {
  const { root } = makeFileTree({});
  const warnings: string[] = [];
  const boot = (indexes: number[], cards: string) =>
    excludeGpus(indexes, root, (text) => warnings.push(text))(
      cards.split("").map((uuid, index) => ({ ...gpu(index), uuid })),
    )
      .map(({ uuid }) => uuid)
      .join("");
  return { boot, warnings };
}

it("keeps a GPU excluded when a missing card has changed its index", () => {
  const { boot } = machine();
  expect(["", "abcd", "bcd", "abcd"].map((cards) => boot([3], cards))).toEqual(["", "abc", "bc", "abc"]);
});

it("goes by the indexes on a VM that has got other cards", () => {
  const { boot } = machine();
  expect(["abcd", "efgh"].map((cards) => boot([0], cards))).toEqual(["bcd", "fgh"]);
});

it("forgets the GPUs of an earlier setting", () => {
  const { boot } = machine();
  expect([boot([3], "abcd"), boot([], "abcd"), boot([3], "dabc")]).toEqual(["abc", "abcd", "dab"]);
});

it("warns of an index that the machine lacks", () => {
  const { boot, warnings } = machine();
  boot([1, 9], "abcd");
  expect(warnings).toEqual([expect.stringContaining("has only 4")]);
});
