import { expect, it } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { connectMesh } from "../client.ts";
import { makeTestMesh, serve } from "../test-mesh.fixture.ts";

it("takes the folder to be on all nodes if the daemon is too old to find out", async () => {
  const mesh = await makeTestMesh();
  const server = await serve(mesh, {});
  const client = await connectMesh({ context: mesh.context([server.address]), retryForMs: HANG_MS });
  try {
    expect(await client.nodesWithout("/srv/project", ["n1"])).toEqual([]);
  } finally {
    client.close();
    await server.stop();
  }
});
