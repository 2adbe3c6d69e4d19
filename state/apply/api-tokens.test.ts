import { expect, it } from "vitest";
import { FORMAT } from "../../model/format.ts";
import { apply } from "../apply.ts";
import { createState } from "../state.ts";
import type { Command } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";

const authority = { certificatePem: "", privateKeyPem: "" };

it("a token ends when it is revoked, or with the access of the user who made it", () => {
  const state = createState();
  let index = 0;
  const run = (command: Command) => apply(state, command, (index += 1));
  const names = (): readonly string[] => state.mesh?.apiTokens?.map(({ name }) => name) ?? [];
  run({ kind: "initialiseMesh", at: 0, meshId: "m", authority, founder: nodeId("n1"), format: FORMAT });
  const create = (name: string, by: string, at = 1) => {
    const token = { id: name, name, secretHash: name, role: "owner", expiresAt: 100, by } as const;
    return run({ kind: "createApiToken", at, requestId: `create-${name}-${at}`, token });
  };
  run({ kind: "setPerson", at: 1, requestId: "user-ada", name: "ada", role: "owner", by: "admin" });
  expect(create("grader", "admin").kind).toBe("applied");
  expect(create("nightly", "ada").kind).toBe("applied");
  expect(create("grader", "admin", 2)).toMatchObject({ kind: "refused", code: "already-exists" });
  expect(create("ada", "admin")).toMatchObject({ kind: "refused", code: "already-exists" });
  const user = { at: 2, requestId: "user-grader", name: "grader", by: "admin" } as const;
  expect(run({ kind: "setPerson", ...user })).toMatchObject({ kind: "refused" });

  run({ kind: "removePerson", at: 3, requestId: "remove-ada", name: "ada", by: "admin" });
  expect(names()).toEqual(["grader"]);
  expect(create("grader", "admin", 100).kind).toBe("applied");
  run({ kind: "revokeApiToken", at: 101, requestId: "revoke-grader", name: "grader" });
  expect(names()).toEqual([]);
});
