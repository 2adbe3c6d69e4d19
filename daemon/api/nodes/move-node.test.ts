import { status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { caller, contextOf, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { setPool } from "../pools/pool-file-calls.ts";
import { moveNode } from "./move-node.ts";

it("a move needs an owner if it opens the machine's cloud identity to jobs", async () => {
  const store = await storeOfMesh();
  const move = (user: string) =>
    moveNode(contextOf(store), { requestId: "request-move", node: "one", pool: "open" }, caller(user, store));
  await propose(store, {
    kind: "setPerson",
    at: NOW,
    requestId: "p",
    name: "op",
    by: "ann",
    role: "operator",
  });
  const file = { requestId: "request-file", pool: "open", poolFile: "cloudIdentity: true" };
  await setPool(contextOf(store), file, caller("ann"));
  await expect(move("op")).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
  expect(await move("ann")).toMatchObject({
    nodes: [{ pool: "open" }],
    remarks: ["pool default has no node left"],
  });
});
