import { appendFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { cleanUp, jobSpec, RUNS } from "../testing/agent.fixture.ts";
import { nodeWith } from "../testing/part.fixture.ts";

afterEach(cleanUp);

const toolkit = { kind: "customMpi", commandLine: "train", processCount: 2 } as const;

describe("the part of an MPI job that is stopped", () => {
  it.each([
    ["reports that no rank has begun", "", true],
    ["does not report that once one has", "begun\n", undefined],
  ])("%s, also after a restart", async (_, written, noRankBegan) => {
    const node = await nodeWith({ entry: { spec: { ...jobSpec(1), toolkit } }, program: () => RUNS });
    await node.part.prepare();
    await node.part.start();
    appendFileSync(join(node.folder, "jobs/7.1/ranks"), written);
    await node.part.stop(0);
    for (const { part } of [node, await node.restart()])
      expect(part.report()).toMatchObject({ kind: "stopped", ...(noRankBegan && { noRankBegan }) });
    expect("noRankBegan" in (node.part.report() ?? {})).toBe(noRankBegan === true);
  });

  it("is stopped even if the job has replaced the mark by a link to itself", async () => {
    const { part, folder } = await nodeWith({
      entry: { spec: { ...jobSpec(1), toolkit } },
      program: () => RUNS,
    });
    await part.prepare();
    await part.start();
    const mark = join(folder, "jobs/7.1/ranks");
    rmSync(mark);
    symlinkSync(mark, mark);
    await part.stop(0);
    expect(part.report()).toEqual({
      kind: "stopped",
      exits: expect.any(Array) as unknown,
      savers: "none",
      noResults: true,
    });
  });
});
