import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, expect, it } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { assignedEntry, attemptOf, cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import type { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import { restoreTarCheckpoint } from "./tar-checkpoint.ts";

afterEach(cleanUp);

/** The tar file of one node's save. */
function packSave(id: string): Buffer {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, "step 1"));
  for (const name of [`shard-${id}`, "same"]) writeFileSync(join(cwd, "step 1", name), id);
  return execFileSync("tar", ["-c", "step 1"], { cwd });
}

/** Restores the checkpoint of two nodes on one of three others. */
async function restore(partIndex: number, bring: BlobStore["bring"]) {
  const entry = await assignedEntry({ partIndex, attempt: await attemptOf({ nodes: ["n3", "n4", "n5"] }) });
  const folder = join(temporaryFolder(), "code/checkpoints");
  const parts = ["a", "b"].map((id) => ({ id, bytes: 1, nodes: ["n1", "n2"] }));
  const readiness = await restoreTarCheckpoint(
    { bring },
    { entry, folder, user: undefined },
    { name: "step 1", at: 1, attempt: 1, parts },
    { signal: AbortSignal.timeout(HANG_MS), onBytes: () => undefined },
  );
  return { readiness, step: join(folder, "step 1") };
}

it.each([
  [0, "a"],
  [1, "b"],
  [2, "a"],
])(
  "node %i gets the files of all nodes, and of those with one name its own or the first",
  async (node, same) => {
    const { readiness, step } = await restore(node, async (id, sources) => {
      expect(sources).toEqual({ holders: ["n1", "n2"], gang: ["n3", "n4", "n5"] });
      return Readable.from([packSave(id)]);
    });
    expect(readiness).toEqual({ kind: "prepared" });
    expect(readdirSync(step).toSorted()).toEqual(["same", "shard-a", "shard-b"]);
    expect(readFileSync(join(step, "same"), "utf8")).toBe(same);
  },
);

it("a job waits for the holders of its tar checkpoint", async () => {
  const { readiness } = await restore(0, () => Promise.reject(new Error("n1 does not answer")));
  expect(readiness).toEqual({
    kind: "refused",
    reason: "checkpoint step 1 cannot be fetched: n1 does not answer",
    outage: "code",
  });
});
