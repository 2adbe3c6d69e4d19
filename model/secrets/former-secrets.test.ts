import { expect, it } from "vitest";
import { FORMER_LENGTH_MAX, listVersions, replaceSecrets, type StoredSecrets } from "./former-secrets.ts";

/** Gives `key` these values at the times 10, 20, ... Null removes it. */
function after(...values: readonly (string | null)[]): StoredSecrets {
  let mesh: StoredSecrets = {};
  for (const [nth, sealed] of values.entries()) {
    const secrets = sealed === null ? [] : [{ name: "key", sealed, setBy: "ann", setAt: 10 * (nth + 1) }];
    mesh = { ...mesh, ...replaceSecrets(mesh, secrets) };
  }
  return mesh;
}

it("the values of a time are known after they were replaced or removed", () => {
  const mesh = after("a", "b", "c", "d", null);
  expect(mesh.secrets).toEqual([]);
  expect(listVersions(mesh, "key", 25, 35)).toEqual(["b", "c"]);
  expect(listVersions(mesh, "key", 45, Infinity)).toEqual(["d"]);
});

it("the oldest values go first, and then the answer is that one is lost", () => {
  const mesh = after("a".repeat(FORMER_LENGTH_MAX - 3), "b", "c");
  expect(listVersions(mesh, "key", 15, 35)).toBeNull();
  expect(listVersions(mesh, "key", 25, 35)).toEqual(["b", "c"]);
});
