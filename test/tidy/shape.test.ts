import { describe, expect, it } from "vitest";
import { defaultExportComplaints, nameComplaints } from "./shape.ts";

describe("nameComplaints", () => {
  it.each([
    ["daemon/raft/raftLog.ts", "not kebab-case"],
    ["daemon/raft/raft_log.test.ts", "not kebab-case"],
    ["daemon/Raft/log.ts", "not kebab-case"],
    ["daemon/raft/utils.ts", "names a kind of code"],
    ["daemon/helpers/retry.ts", "names a kind of code"],
    ["daemon/raft/types.ts", "names a kind of code"],
    ["scheduler/common/ids.ts", "names a kind of code"],
    ["daemon/services/api.ts", "names a kind of code"],
    ["daemon/managers/lease.ts", "names a kind of code"],
  ])("forbids %s", (path, what) => {
    expect(nameComplaints({ path, text: "" })).toEqual([
      expect.objectContaining({ path, what: expect.stringContaining(what) }),
    ]);
  });

  it.each([
    "daemon/raft/raft-log.test.ts",
    "examples/mpi/all_reduce.py",
    "proto/gpumesh/v1/api.proto",
    ".ci/run.sh",
    "proto/gen/gpumesh/v1/Job.ts",
    "test/cluster/stand-ins/modules/horovod/common/util.py",
  ])("lets %s pass", (path) => {
    expect(nameComplaints({ path, text: "" })).toEqual([]);
  });
});

describe("defaultExportComplaints", () => {
  it.each([
    ["a function", "export default function run() {}"],
    ["a value", "export default 1;"],
    ["a specifier", "const run = 1;\nexport { run as default };"],
    ["a re-export", `export { run as default } from "./run.ts";`],
  ])("forbids %s", (_, text) => {
    expect(defaultExportComplaints({ path: "daemon/main.ts", text })).toEqual([
      expect.objectContaining({ what: "a default export", remedy: "Export it by its name" }),
    ]);
  });

  it("allows exports by name, and configuration files of tools", () => {
    expect(defaultExportComplaints({ path: "daemon/main.ts", text: "export const run = 1;" })).toEqual([]);
    expect(defaultExportComplaints({ path: "vitest.config.ts", text: "export default {};" })).toEqual([]);
  });
});
