import { expect, it } from "vitest";
import { caller, contextOf, machine, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { createApiToken } from "./api-token-calls.ts";

it("a leader without an HTTPS port gives a token the port that a node has reported", async () => {
  const store = await storeOfMesh({ certificatePem: "", privateKeyPem: "the key" });
  const request = {
    requestId: "request-1",
    name: "ci",
    role: "reader",
    workspace: "",
    validMs: 0,
    asLink: false,
  };
  const create = () => createApiToken(contextOf(store), request, caller("ann"));
  await expect(create()).rejects.toThrow("--http-port");
  const facts = { ...machine("one"), address: "[fd00::4]:7480", httpPort: 8443 };
  await propose(store, { kind: "registerNode", at: NOW, facts });
  expect(await create()).toMatchObject({ url: "https://[fd00::4]:8443" });
});
