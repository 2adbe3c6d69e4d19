import { expect, it } from "vitest";
import { Repeats } from "./repeats.ts";

const item = (name: string, words = 20) => ({ name, text: `${name} ${"word ".repeat(words)}` });
const [a, b, c, d, e] = [item("a"), item("b"), item("c"), item("d"), item("e")];

it("refers to the places that describe the items, and never to another reference", () => {
  const repeats = new Repeats();
  expect(repeats.split("first", [a, b])).toEqual({ own: [a, b], references: [] });
  expect(repeats.split("second", [a, b, c, d])).toEqual({ own: [c, d], references: ["As for first: a, b."] });
  expect(repeats.split("third", [a, b, c, d, e])).toEqual({
    own: [e],
    references: ["As for first: a, b.", "As for second: c, d."],
  });
});

it("keeps an item whose text differs, a single repeat, and short repeats", () => {
  const repeats = new Repeats();
  const short = [item("x", 3), item("y", 3)];
  repeats.split("first", [a, b, ...short]);
  expect(repeats.split("second", [item("a", 40), b]).references).toEqual([]);
  expect(repeats.split("third", short).references).toEqual([]);
});
