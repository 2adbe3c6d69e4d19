import { expect, it } from "vitest";
import { refusalAsTyped } from "./refusal.ts";

const typed = new Map(Object.entries({ expires: "3000d", deadline: "9w", idle: "40d", reason: "x" }));

it.each([
  [
    "valid_ms is 259200000000; it must be 0 to 604800000 (7 days)",
    '--expires "3000d": it must be at most 7 days',
  ],
  ["deadline_after_ms is 5443200000 ms; it must be 0 to 30 days", '--deadline "9w": it must be 0 to 30 days'],
  ["idleSeconds: give 1 s to 30 days", '--idle "40d": give 1 s to 30 days'],
  ["reason has 900 characters", "--reason has 900 characters"],
  ["n1 is not a voter", "n1 is not a voter"],
])("%s", (message, shown) => {
  expect(refusalAsTyped(message, typed)).toBe(shown);
});
