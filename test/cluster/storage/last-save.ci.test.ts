import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

it("keeps an attempt's last save that no second node takes, and copies it later", async () => {
  const mesh = await TestMesh.start({ daemons: 2, pool: (number) => `n${number}` });
  onTestFinished(() => mesh.stop());
  const obstacle = join(mesh.daemon("n2").folder, "block-store");
  writeFileSync(obstacle, "");
  const id = await mesh.submit({ pool: "n1", checkpoint: "out", command: "echo weights >out/model" });
  expect((await mesh.succeeded(id)).checkpoint).toMatchObject({ bytes: 8, nodes: ["n1"] });
  rmSync(obstacle);
  await expect
    .poll(async () => (await mesh.client.job(id)).checkpoint?.nodes, { timeout: 60_000 })
    .toEqual(["n1", "n2"]);
});
