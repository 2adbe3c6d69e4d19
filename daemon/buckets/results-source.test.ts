import { expect, it } from "vitest";
import { digestBlock } from "../../transfer/digest.ts";
import { Interrupted } from "../../transfer/faults.ts";
import { ManifestWriter } from "../../transfer/manifest.ts";
import type { Request } from "../../transfer/stream.ts";
import type { ExportSource } from "./export-copy.ts";
import { openResults } from "./results-source.ts";

/** A holder of the file `model`, which the job wrote with this text. */
function holder(text: string, changedAtMs = 0, onDisk = text) {
  const file = { path: "code/model", size: text.length, changedAtMs, link: "", mode: 0o644 };
  const entry = { ...file, mtimeMs: changedAtMs, blocks: [digestBlock(Buffer.from(text))] };
  const replies: Record<string, Buffer[]> = {
    list: [Buffer.from(JSON.stringify([file]))],
    manifest: new ManifestWriter((block) => block).end([entry]),
    read: [Buffer.from(onDisk)],
  };
  return { request: async ({ verb }: Request) => replies[verb]?.shift() ?? Buffer.of() };
}

const written = (node: string, ...streams: ReturnType<typeof holder>[]) => ({
  node,
  streams,
  fileCount: 1,
  mayBeTruncated: false,
});
const read = ({ entries }: ExportSource) =>
  Promise.all(
    entries.map(async (one) => `${one.path}: ${one.kind === "file" && String(await one.readBlock(0))}`),
  );

it("a merge keeps the newest version, and a reboot leaves a note", async () => {
  const nodes = [
    written("n1", holder("old", 1)),
    { ...written("n2", holder("new", 9)), mayBeTruncated: true },
  ];
  expect(await read(await openResults(nodes, { merge: true }))).toEqual([
    expect.stringContaining("MAY-BE-TRUNCATED.txt: node n2 rebooted"),
    "model: new",
  ]);
});

it("a damaged file comes from the next holder", async () => {
  const node = written("n1", holder("good", 0, "evil"), holder("good"));
  expect(await read(await openResults([node], { merge: false }))).toEqual(["model: good"]);
});

it("a node that is away or has too few files is a fault, and the others keep their folders", async () => {
  const nodes = [written("n1", holder("a")), written("n2"), { ...written("n3", holder("c")), fileCount: 2 }];
  const source = await openResults(nodes, { merge: false });
  expect(await read(source)).toEqual(["n1/model: a"]);
  expect(source.faults).toEqual([expect.any(Interrupted), expect.any(Interrupted)]);
});
