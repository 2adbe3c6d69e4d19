import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PutContentInput__Output } from "../../../proto/gen/gpumesh/v1/PutContentInput.ts";
import { Directory } from "../../mesh/members/directory.ts";
import { Peers } from "../../mesh/peers.ts";
import { contentId } from "./content-store.ts";
import { BlobStore } from "./blob-store.ts";

const digestOf = (data: string): Buffer => createHash("sha256").update(data).digest();
const offer = (data: string): PutContentInput__Output => ({ input: "digest", digest: digestOf(data) });
const send = (data: string): PutContentInput__Output => ({ input: "data", data: Buffer.from(data) });
const complete: PutContentInput__Output = { input: "complete", complete: true };

let folder: string;
let contents: BlobStore;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gpumesh-contents-"));
  contents = opened();
});
afterEach(() => rmSync(folder, { recursive: true }));

function opened(): BlobStore {
  const directory = new Directory("mesh-1", []);
  const peers = new Peers(directory, () => {
    throw new Error("there is nobody else in this mesh");
  });
  const others = { directory, peers, leaderName: () => null, log: () => undefined };
  return new BlobStore({ self: "n1", folder, measureFreeBytesMin: () => 0, ...others });
}

async function take(...messages: readonly PutContentInput__Output[]): Promise<readonly unknown[]> {
  const answers: unknown[] = [];
  const given = (async function* () {
    yield* messages;
  })();
  for await (const answer of contents.take(given)) answers.push(answer);
  return answers;
}

async function read(...chunks: readonly string[]): Promise<string> {
  const id = contentId(Buffer.concat(chunks.map(digestOf)));
  const { signal } = new AbortController();
  const pieces = contents.read(id, chunks.map(digestOf), signal);
  return Buffer.concat(await Readable.from(pieces).toArray()).toString();
}

describe("a folder that is sent to a node", () => {
  it("is taken chunk by chunk, and each chunk only once", async () => {
    const id = contentId(Buffer.concat(["one", "two", "one"].map(digestOf)));
    const messages = [offer("one"), offer("two"), offer("one"), send("one"), send("two"), complete];
    const stored = { stored: { id, bytes: 9, nodes: ["n1"] } };
    expect(await take(...messages)).toEqual([{ wanted: true }, { wanted: true }, { wanted: false }, stored]);
    expect(await read("one", "two", "one")).toBe("onetwoone");
    const again = [offer("one"), offer("two"), offer("one"), complete];
    expect(await take(...again)).toEqual([{ wanted: false }, { wanted: false }, { wanted: false }, stored]);
  });

  it("takes the digests of its chunks from a list that was sent as a chunk", async () => {
    const list = Buffer.concat(["one", "two"].map(digestOf));
    const id = contentId(list);
    const digestList = Buffer.from(id, "hex");
    await take({ input: "digest", digest: digestList }, { input: "data", data: list });
    const answers = await take({ input: "digestList", digestList }, send("one"), send("two"), complete);
    expect(answers).toEqual([
      { wanted: true },
      { wanted: true },
      { stored: { id, bytes: 6, nodes: ["n1"] } },
    ]);
  });

  it.each([
    [
      "with digests did not come",
      [{ input: "digestList", digestList: digestOf("one") } as const],
      "did not arrive",
    ],
    ["is damaged", [offer("one"), send("onE")], "corrupted in transit"],
    ["was not asked for", [send("one")], "was not requested"],
    ["did not come", [offer("one"), complete], "1 chunks did not arrive"],
    ["has a short digest", [{ input: "digest", digest: Buffer.alloc(3) } as const], "a digest has 3 bytes"],
  ])("is refused if a chunk %s", async (_, messages, reason) => {
    await expect(take(...messages)).rejects.toThrow(reason);
    await expect(read("one")).rejects.toThrow("does not have all of");
  });

  it("is asked for again where a crash of the machine has damaged it", async () => {
    const messages = [offer("one"), send("one"), complete];
    await take(...messages);
    const name = digestOf("one").toString("hex");
    writeFileSync(join(folder, "chunks", name.slice(0, 2), name), "");
    contents = opened();
    await expect(read("one")).rejects.toThrow("does not have all of");
    expect((await take(...messages))[0]).toEqual({ wanted: true });
    expect(await read("one")).toBe("one");
  });

  it("keeps the chunks that it shares with a deleted one", async () => {
    await take(offer("old"), offer("shared"), send("old"), send("shared"), complete);
    await take(offer("new"), offer("shared"), send("new"), complete);
    await contents.chunks.deleteStored([contentId(Buffer.concat(["old", "shared"].map(digestOf)))]);
    await expect(read("old")).rejects.toThrow("does not have all of");
    expect(await read("new", "shared")).toBe("newshared");
  });

  it("keeps what it shares with one that is removed meanwhile", async () => {
    await take(offer("old"), offer("shared"), send("old"), send("shared"), complete);
    const old = contentId(Buffer.concat(["old", "shared"].map(digestOf)));
    const sending = (async function* () {
      yield offer("shared");
      await contents.chunks.deleteStored([old]);
      yield complete;
    })();
    for await (const answer of contents.take(sending)) expect(answer).not.toEqual({ wanted: true });
    await expect(read("old")).rejects.toThrow("does not have all of");
    expect(await read("shared")).toBe("shared");
  });
});
