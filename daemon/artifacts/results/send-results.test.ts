import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, expect, it } from "vitest";
import { callErrorOf } from "../../mesh/call-error.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import { KeptResults } from "./kept-results.ts";
import { sendResults } from "./send-results.ts";

let root: string;
let mesh: PeerServers;
let kept: KeptResults;
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "results-"));
  mesh = new PeerServers();
  kept = new KeptResults(join(root, "kept"));
  await mesh.start("n2", {
    KeepResults: (call, callback) =>
      void kept.take(call, new AbortController().signal).then(
        () => callback(null, {}),
        (error: unknown) => callback(callErrorOf(error)),
      ),
  });
});
afterEach(() => {
  mesh.stop();
  rmSync(root, { recursive: true });
});

/** Sends folders with one file each from n1. */
function send(names: readonly string[], user?: string): Promise<string | null> {
  const path = mkdtempSync(join(root, "written-"));
  writeFileSync(join(path, "file"), "content");
  const folders = names.map((name) => ({ name, path }));
  const made = {
    job: 1,
    attempt: 1,
    keep: 2,
    folders,
    user,
    onBytes: () => undefined,
    onRetry: expect.unreachable,
  };
  return sendResults(
    { self: "n1", directory: mesh.directory, peers: mesh.peers, leaderName: () => null },
    made,
  );
}

it("sends a daemon before format 3 archives, without the usage log", async () => {
  expect(await send(["usage", "work"])).toBeNull();
  const copies = await kept.list({ jobId: 1, attempt: 1, node: "n1" });
  expect(await Readable.from(copies ?? []).toArray()).toMatchObject([[{ path: "work/file" }]]);
});

it("does not retry a refusal that cannot pass", async () => {
  expect(await send(["other"])).toBe(
    `the job's results are on only 1 of 2 nodes (outputs.keep): n2: "other" is not a job folder`,
  );
});

it("does not retry results that cannot be read", async () => {
  expect(await send(["work"], "no-such-user")).toBe(
    "the job's results cannot be read (outputs.keep): there is no user no-such-user on this node",
  );
});
