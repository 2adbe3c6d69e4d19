import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import type { CommandSpec, Executor } from "../../executor/executor.ts";
import { cleanUp, jobSpec, RUNS } from "../testing/agent.fixture.ts";
import { nodeWith, pass, type PartNode } from "../testing/part.fixture.ts";

afterEach(cleanUp);

const secrets = { values: { KEY: "hunter2" }, fault: "", registryPassword: "hunter3", volumes: {} };

/** A node with a job that has a secret, and the value that each started command got. */
async function node(): Promise<{ readonly first: PartNode; readonly seen: readonly unknown[] }> {
  const seen: unknown[] = [];
  const program = (command: CommandSpec) => (seen.push(command.env["KEY"]), RUNS);
  const spec = { ...jobSpec(1), secrets: [{ name: "KEY", sealed: "" }] };
  return { first: await nodeWith({ entry: { spec }, program }), seen };
}

it("a part waits for its secrets under each new daemon, and its ledger holds none of their values", async () => {
  const { first, seen } = await node();
  await first.part.prepare();
  expect(first.part.report()).toBeNull();
  first.part.secrets.tell(secrets);
  await first.part.prepare();
  expect(first.part.report()).toEqual({ kind: "prepared" });

  const next = await first.restart();
  await next.part.start();
  expect(seen).toEqual([]);
  next.part.secrets.tell(secrets);
  await next.part.start();
  await pass(next, 1_000);
  expect(new Set(seen)).toEqual(new Set(["hunter2"]));
  expect(readFileSync(join(next.folder, "ledger", "7.1.json"), "utf8")).not.toContain("hunter2");
});

it("the registry's password is sent with the pull, and written to no record", async () => {
  const container = { image: "i", login: { username: "ann", password: { sealed: "" } } };
  const { part, executor } = await nodeWith({ entry: { spec: { ...jobSpec(1), container } } });
  const opened = vi.spyOn(executor, "openPart");
  const pulled = vi.spyOn<Executor, "openContainer">(executor, "openContainer");
  part.secrets.tell(secrets);
  await part.prepare();
  expect(pulled.mock.calls[0]?.[2]).toEqual({ username: "ann", password: "hunter3" });
  expect(JSON.stringify(opened.mock.calls)).not.toContain("hunter3");
});

it("a part is refused with the leader's reason if a secret is missing", async () => {
  const { first } = await node();
  first.part.secrets.tell({ ...secrets, fault: "the secret KEY is gone" });
  await first.part.prepare();
  expect(first.part.report()).toEqual({ kind: "refused", reason: "the secret KEY is gone" });
});

it("a part is refused if its secrets refer to each other", async () => {
  const circle = ["A", "B"].map((name) => ({ name, sealed: "", expand: true }) as const);
  const { part } = await nodeWith({ entry: { spec: { ...jobSpec(1), secrets: circle } } });
  part.secrets.tell({ ...secrets, values: { A: "$B", B: "$A" } });
  await part.prepare();
  expect(part.report()).toMatchObject({
    kind: "refused",
    reason: expect.stringContaining("refer to each other"),
  });
});
