import { afterEach, describe, expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import type { Sweep } from "../../model/job/sweep.ts";
import type { MemoryStore } from "../state-store/testing/memory-store.ts";
import { NOW, propose, storeOfMesh, until } from "./leader.fixture.ts";
import { SweepFiles } from "./sweep-files.ts";
import { startSweeping } from "./sweeping.ts";

let stop: () => void = () => {};
afterEach(() => stop());

const FILE =
  "name: s\nparameters: {X: {values: [1, 2, 3]}}\njob: {customToolkitSettings: {commandLine: x}}\n";

async function submit(store: MemoryStore, requestId: string, file = FILE): Promise<Sweep> {
  const sweep = { name: "s", file, trials: 3, atOnce: 2 };
  await propose(store, { kind: "submitSweep", at: NOW, requestId, submittedBy: "alice", sweep });
  const made = store.view().sweeps.get(jobId(store.view().newestJob));
  if (made === undefined) throw new Error("the sweep is there");
  return made;
}

describe("sweeping", () => {
  it("stops a sweep whose file has become invalid, and continues with the others", async () => {
    const store = await storeOfMesh("one");
    const [old, good] = [await submit(store, "sweep-old", "name: [s]"), await submit(store, "sweep-good")];
    stop = startSweeping({ store, now: () => NOW, log: () => {} });
    await until(() => store.view().openTrialsOf(good.id) === 2);
    expect(store.view().sweeps.get(old.id)?.stopped).toMatch(/^trial 0: name: /);
  });

  it("stops a sweep whose next trial cannot end before its deadline", async () => {
    const store = await storeOfMesh("one");
    const file = FILE.replace("job: {", "job: {deadline: 2023-11-14T22:00:00Z, ");
    const late = await submit(store, "sweep-late", file);
    stop = startSweeping({ store, now: () => NOW, log: () => {} });
    await until(() => store.view().sweeps.get(late.id)?.stopped !== null);
    expect(store.view().sweeps.get(late.id)?.stopped).toMatch(
      /^trial 0: job.deadline: found 2023-11-14T22:00:00Z/,
    );
    expect(store.view().jobs.size).toBe(0);
  });

  it.each([
    ["runAs", "alice, nobody", /^trial 1: runAs nobody/],
    ["workspace", "vision, speech", /^trial 1: alice has access only to workspace vision/],
  ])("stops at the first trial whose %s its user may not give", async (property, values, reason) => {
    const store = await storeOfMesh("one");
    await propose(store, {
      kind: "setPerson",
      at: NOW,
      requestId: "alice",
      name: "alice",
      workspace: "vision",
      by: "root",
    });
    const job = JSON.stringify({ command: "x", workspace: "vision", [property]: "parameters['X']" });
    const { id } = await submit(
      store,
      "sweep-1",
      `{name: s, parameters: {X: {values: [${values}]}}, job: ${job}}`,
    );
    stop = startSweeping({ store, now: () => NOW, log: () => {} });
    await until(() => store.view().sweeps.get(id)?.stopped !== null);
    expect(store.view().sweeps.get(id)?.stopped).toMatch(reason);
    expect(store.view().jobs.size).toBe(1);
  });

  it("keeps the file of a sweep in memory only while trials are left", async () => {
    const files = new SweepFiles();
    const sweep = await submit(await storeOfMesh("one"), "sweep-1");
    expect(files.of(sweep)).toBe(files.of(sweep));
    files.tidy(new Map([[sweep.id, { ...sweep, next: 2 }]]));
    expect(files.size).toBe(1);
    files.tidy(new Map([[sweep.id, { ...sweep, next: 3 }]]));
    expect(files.size).toBe(0);
  });
});
