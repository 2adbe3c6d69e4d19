import { expect, it } from "vitest";
import { errorMessage, hasErrorCode } from "./errors.ts";

it("gives the message of any thrown value", () => {
  expect([new TypeError("no"), "text", null].map(errorMessage)).toEqual(["no", "text", "null"]);
});

it("recognizes only the given codes", () => {
  const full = Object.assign(new Error("full"), { code: "ENOSPC" });
  expect(hasErrorCode(full, "EDQUOT", "ENOSPC")).toBe(true);
  expect(hasErrorCode(full, "ENOENT")).toBe(false);
  expect(hasErrorCode(null, "ENOENT")).toBe(false);
});
