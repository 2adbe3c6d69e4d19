import { expect, it } from "vitest";
import { requestedItems } from "./map-items.ts";

const content = { id: "a".repeat(64), bytes: 1, nodes: ["one"] };
const spec = { nodeCount: 1, toolkit: { kind: "customToolkit" }, workingDirectory: null } as never;
const itemsOf = (over: string, format: number) =>
  requestedItems(
    { array: "batches", items: { content, count: 1, batch: 1, maxFailures: 0, prefix: "", over } },
    spec,
    format,
  ).items;

it("a map keeps its pattern once all nodes know that field", () => {
  expect(itemsOf("*.txt", 11)).toHaveProperty("over", "*.txt");
  expect(itemsOf("*.txt", 10)).not.toHaveProperty("over");
});

it("refuses a pattern of which a node would try only a part", () => {
  expect(() => itemsOf("{a,b}".repeat(14), 11)).toThrow("fewer braces");
});
