// Needs: root, frameworks
import { execFileSync } from "node:child_process";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findModels, HubTeam, PYTHON } from "./hub-team.ts";

const ON_ALL_NODES = ["--nodes", "3", "--gpus", "2", "--every-node"];
const LOAD = ["--data", "hf://org/large", "--", PYTHON, "load.py", "org/large"];

let team: HubTeam;
beforeAll(async () => {
  team = await HubTeam.start(["ann", "bob", "eve"]);
});
afterAll(() => team?.stop());

it("two users load a gated model of 1 GB on three nodes: each byte comes once while the GPUs are free, and a third user gets none", async () => {
  const { mesh, hub } = team;
  const model = await team.makeModel(1, 20, 1_024);
  await hub.add("org/large", { access: "gated", readers: ["hf_ann", "hf_bob"] }).commitFolder(model.folder);
  const sizes = new Map(
    readdirSync(model.folder).map((name) => [`org/large/${name}`, statSync(join(model.folder, name)).size]),
  );
  const bytes = sizes.values().reduce((sum, size) => sum + size, 0);
  expect(bytes).toBeGreaterThan(1e9);
  expect([...sizes.keys()].filter((name) => name.endsWith(".safetensors")).length).toBeGreaterThan(3);

  // The download cannot end before the test lifts this limit.
  hub.bytesPerSecond = 100_000;
  await team.type("ann", "run", "-d", "--name", "first", ...ON_ALL_NODES, ...LOAD);
  await team.type("bob", "run", "-d", "--name", "second", ...ON_ALL_NODES, ...LOAD);
  await expect.poll(() => team.type("ann", "job", "why", "first")).toMatch(/download/);
  await team.type("eve", "run", "--name", "meanwhile", ...ON_ALL_NODES, "--", "true");
  expect(hub.bytesServed).toBeLessThan(bytes);
  for (const id of [1, 2]) expect(await mesh.client.job(id)).toMatchObject({ state: "queued", attempts: [] });

  hub.bytesPerSecond = Infinity;
  for (const [user, job] of [
    ["ann", "first"],
    ["bob", "second"],
  ] as const) {
    await team.type(user, "job", "wait", job);
    expect(findModels(await team.type(user, "job", "logs", job))).toEqual([
      model.line,
      model.line,
      model.line,
    ]);
  }
  expect(hub.served).toEqual(sizes);
  expect(hub.tokensAtCdn).toEqual([]);

  await expect(team.type("eve", "run", ...LOAD)).rejects.toThrow(/gated|access/);
  const folders = mesh.daemons.map(({ folder }) => folder);
  const copies = execFileSync("find", [...folders, "-type", "f", "-size", "+40M"], { encoding: "utf8" });
  expect(copies).toContain(".safetensors");
  writeFileSync(join(mesh.dir, "copies"), copies);
  const read = `while read -r copy; do ! head -c 1 "$copy" >/dev/null 2>&1 || echo "$copy"; done <${mesh.dir}/copies`;
  expect(await team.type("eve", "run", "--", read)).toBe("");
  expect(hub.served).toEqual(sizes);
});
