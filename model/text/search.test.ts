import { expect, it } from "vitest";
import { foldCommand, foldText } from "./search.ts";
import { shellWord } from "./shell-word.ts";

it.each([
  ["the cat's hat", "CAT'S hat", true],
  ["the cat's hat", "--prompt the cat", true],
  ["the cat's hat", String.raw`'the cat'\''s`, true],
  ["the cat's hat", "cats", false],
  ["a  b\nc", "a  b\nc", true],
  ["cafe\u0301", "café", true],
  ["Straße", "STRASSE", true],
  ["plain", "'", false],
])("the argument %j is found by %j: %s", (word, text, isFound) => {
  expect(foldCommand(`echo --prompt ${shellWord(word)}`).includes(foldText(text))).toBe(isFound);
});
