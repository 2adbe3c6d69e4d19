import { expect, it } from "vitest";
import { noticeOf, WHOLE_LOG_BYTES_MAX } from "../../model/job/log-gap.ts";
import { digestBlock } from "../../transfer/digest.ts";
import { Interrupted } from "../../transfer/faults.ts";
import { BLOCK_BYTES, ManifestWriter } from "../../transfer/manifest.ts";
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
  expect(await read(await openResults(nodes, { attempt: "7.1", merge: true }))).toEqual([
    expect.stringContaining("MAY-BE-TRUNCATED.txt: node n2 rebooted"),
    "model: new",
  ]);
});

it.each([false, true])("each sidecar has a folder of its own (merge: %s)", async (merge) => {
  const nodes = [written("n1", holder("main")), { ...written("n2", holder("other")), sidecar: "evaluate" }];
  const source = await openResults(nodes, { attempt: "7.1", merge });
  expect(await read(source)).toEqual(["+evaluate/model: other", "model: main"]);
});

it("a damaged file comes from the next holder", async () => {
  const node = written("n1", holder("good", 0, "evil"), holder("good"));
  expect(await read(await openResults([node], { attempt: "7.1", merge: false }))).toEqual(["model: good"]);
});

it("a node that is away or has too few files is a fault, and the others keep their folders", async () => {
  const nodes = [written("n1", holder("a")), written("n2"), { ...written("n3", holder("c")), fileCount: 2 }];
  const source = await openResults(nodes, { attempt: "7.1", merge: false });
  expect(await read(source)).toEqual(["n1/model: a"]);
  expect(source.faults).toEqual([expect.any(Interrupted), expect.any(Interrupted)]);
});

it("a log with a gap has its notice and what is left, and no zeros", async () => {
  const end = WHOLE_LOG_BYTES_MAX + BLOCK_BYTES - 7;
  const [notice, rest] = [noticeOf("7.1/stdout.txt", end), "a line\n".repeat(BLOCK_BYTES / 4)];
  const onDisk = Buffer.alloc(end + rest.length);
  onDisk.write(notice);
  onDisk.write(rest, end);
  const file = { path: "logs/stdout.txt", size: onDisk.length, changedAtMs: 0, link: "", mode: 0o644 };
  const pages = [Buffer.from(JSON.stringify([file]))];
  const request = async (asked: Request): Promise<Buffer> => {
    if (asked.verb !== "read") return (asked.verb === "list" && pages.shift()) || Buffer.of();
    const { offset, length } = asked;
    // A holder answers from one block.
    return Buffer.from(
      onDisk.subarray(offset, offset + Math.min(length, BLOCK_BYTES - (offset % BLOCK_BYTES))),
    );
  };
  const [log] = (await openResults([written("n1", { request })], { attempt: "7.1", merge: false })).entries;
  expect(log).toMatchObject({ size: notice.length + rest.length, blocks: [] });
  const blocks = await Promise.all([0, 1].map(async (index) => log?.kind === "file" && log.readBlock(index)));
  expect(blocks.join("") === notice + rest).toBe(true);
});
