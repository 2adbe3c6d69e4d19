import { expect, it } from "vitest";
import { faultsOfFileServers } from "./file-servers.ts";

const view = { mesh: { fileServers: [{ name: "team" }] } } as never;

it.each([
  ["node", "team/../other", ["/../other"]],
  ["node", "team/a/.././../other", ["/a/.././../other"]],
  ["nfs", "team:/mnt/data/..", ["/.."]],
  ["node", "team/a/../b", []],
  ["node", "team/..b", []],
  ["nfs", "outside:/mnt/data/../other", []],
] as const)("the %s volume %s has the faults %j", (kind, source, found) => {
  const faults = faultsOfFileServers(view, { volumes: [{ path: "v", kind, source }] });
  expect(faults.map((fault) => fault.found)).toEqual(found);
});
