import { expect, it } from "vitest";
import { toPinnedName } from "./resolved-image.ts";

it.each([
  ["torch:2", "sha256:d", "torch:2@sha256:d"],
  ["torch@sha256:d", "sha256:d", "torch@sha256:d"],
  ["built", "sha256:i", undefined],
])("pins %s with the digest %s only if a registry has it", (name, digest, pinned) => {
  expect(toPinnedName({ name, id: "sha256:i", digest, createdAt: 0 })).toBe(pinned);
});
