import { expect, it, vi } from "vitest";
import type { Cli } from "../../../cli.ts";
import type { Mesh } from "../../../client/client.ts";
import { sendData } from "./send-data.ts";

it("asks the mesh to let a data folder wait for its job as long as code", async () => {
  const cli = { environment: {}, stderr: { write: () => true } } as unknown as Cli;
  const putTree = vi.fn<Mesh["putTree"]>().mockResolvedValue({ id: "1", bytes: 1, nodes: [], tree: true });
  const data = [{ name: "code", path: "code", upload: true }] as const;
  await sendData(cli, { putTree } as unknown as Mesh, `${import.meta.dirname}/..`, data, false);
  expect(putTree.mock.lastCall?.[2]).toMatchObject({ isCode: true });
});
