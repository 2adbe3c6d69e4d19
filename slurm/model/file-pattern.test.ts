import { expect, it } from "vitest";
import { fillPattern, type FileOwner } from "./file-pattern.ts";

it.each<[string, Partial<FileOwner>, string]>([
  ["%9x-%J.%3s", {}, "%j-12.batch"],
  ["%4J.%3s", { step: 1 }, "0012.1.001"],
  ["%A_%a", {}, "12_4294967294"],
  ["%A_%2a", { array: { array: 11, index: 0 } }, "11_00"],
  ["%A_%2a-%j", { job: undefined, array: { array: 11, index: undefined } }, "11_%2a-%j"],
  ["%99j", {}, "0000000012"],
  ["%%j-%3t-%q-%", {}, "%j-%3t-%q-%"],
  [String.raw`a\-%j`, {}, "a-%j"],
])("fills %s", (pattern, owner, expected) => {
  const pieces = fillPattern(pattern, { job: 12, array: undefined, name: "%j", step: "batch", ...owner });
  expect(pieces.map(({ text }) => text).join("")).toBe(expected);
});
