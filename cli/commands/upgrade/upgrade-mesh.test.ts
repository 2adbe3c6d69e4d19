import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { FORMAT } from "../../../model/format.ts";
import type { Cli, GlobalOptions } from "../../cli.ts";
import type { CommandOptions, Mesh } from "../../client/client.ts";
import type { Installed } from "./machine.ts";
import type { Machine } from "./plan.ts";
import { Upgrade } from "./upgrade-mesh.ts";

const installed = (name: string, version: string): Installed => ({
  build: `${version}-abc`,
  arch: "x64",
  isRoot: true,
  installer: { url: `https://${name}`, pin: "pin" },
});

it("a rollout goes on when a pool deletes its source and the next machine", async () => {
  const versions = new Map(Object.entries({ a: "2.0.0", b: "1.0.0", c: "1.0.0", d: "1.0.0" }));
  const machines = Array.from(versions, ([name, version]): Machine => {
    const look = { kind: "installed", installed: installed(name, version) } as const;
    return { name, state: "idle", raftRole: "client", leader: false, look };
  });
  const run = async (node: string, { commandLine, onOutput }: CommandOptions) => {
    if (node === "c") for (const name of ["b", "c"]) versions.delete(name);
    const source = /https:\/\/(\w)/.exec(commandLine ?? "")?.[1] ?? node;
    if (!versions.has(node) || !versions.has(source)) return { code: 1, reason: "no such machine" };
    versions.set(node, versions.get(source)!);
    await onOutput("stdout", Buffer.from(JSON.stringify(installed(node, "2.0.0"))));
    return { code: 0, reason: "" };
  };
  const mesh = {
    nodes: async () => Array.from(versions, ([name, version]) => ({ name, version, silentMs: 0 })),
    status: async () => ({ format: FORMAT }),
    pools: async () => [],
    voters: async () => ({ members: [] }),
    execOnNode: (node: string, options: CommandOptions) => ({ exit: run(node, options), end() {} }),
  };
  const output = new PassThrough().resume();
  const cli = { stdout: output, stderr: output, onInterrupt: () => () => undefined };

  const upgrade = new Upgrade(cli as unknown as Cli, {} as GlobalOptions, mesh as unknown as Mesh);
  expect(await upgrade.run(machines, [], [])).toBe(0);
  expect(Object.fromEntries(versions)).toEqual({ a: "2.0.0", d: "2.0.0" });
});
