import { defined } from "../../model/defined.ts";
import { WHOLE_LOG_BYTES_MAX } from "../../model/job/log-gap.ts";
import { isLogFile } from "../../model/job/log-name.ts";
import { hasDigest } from "../../transfer/digest.ts";
import { Interrupted } from "../../transfer/faults.ts";
import { BLOCK_BYTES, byPath } from "../../transfer/manifest.ts";
import { arrangeResults, resolveConflicts, type Arrangement } from "../../transfer/arrange-results.ts";
import type { TransferStream } from "../../transfer/stream.ts";
import { gapIn } from "../artifacts/logs/log-gap.ts";
import { isShown, type FoundFile } from "../artifacts/results/find-files.ts";
import { Manifest } from "../artifacts/results/manifest-file.ts";
import type { ExportSource, SourceEntry, SourceFile } from "./export-copy.ts";

const TRUNCATION_NOTE = "MAY-BE-TRUNCATED.txt";

type Stream = Pick<TransferStream, "request">;

/** The results that one node of a gang has written. */
export interface NodeResults {
  readonly node: string;
  /** The name of its component, unless that is the main one. */
  readonly sidecar?: string;
  /** As users see them. A holder that has fewer has only some of the folders. */
  readonly fileCount: number;
  readonly mayBeTruncated: boolean;
  /** To their holders, the best first. */
  readonly streams: readonly Stream[];
}

interface ResultFile extends FoundFile, Pick<NodeResults, "node" | "sidecar" | "streams"> {
  readonly blocks: readonly string[];
}

/**
 * Arranges the files as `job files get` does.
 *
 * @param nodes those that have files, or may have
 * @param how with the name of the attempt, such as `12.1`
 */
export async function openResults(
  nodes: readonly NodeResults[],
  how: Arrangement & { readonly attempt: string },
): Promise<ExportSource> {
  const listings = await Promise.allSettled(nodes.filter(({ fileCount }) => fileCount > 0).map(listFiles));
  const files = listings.flatMap((one) => (one.status === "fulfilled" ? one.value : []));
  const faults = listings.flatMap((one) => (one.status === "rejected" ? [one.reason as Error] : []));
  const { placed } = resolveConflicts(arrangeResults(files, how, nodes));
  const entries = new Map<string, SourceEntry>();
  for (const { file, path } of placed) {
    const entry = toEntry(file, path);
    const mayHaveGap = entry.kind === "file" && isLogFile(file.path) && file.size > WHOLE_LOG_BYTES_MAX;
    entries.set(path, mayHaveGap ? await withoutGap(entry, how.attempt) : entry);
  }
  const rebooted = nodes.filter(({ mayBeTruncated }) => mayBeTruncated);
  if (rebooted.length > 0) entries.set(TRUNCATION_NOTE, noteTruncation(rebooted));
  return { entries: [...entries.values()].toSorted(byPath), faults };
}

function listFiles({ node, sidecar, streams, fileCount }: NodeResults): Promise<readonly ResultFile[]> {
  return askInTurn(node, streams, async (stream) => {
    const pages = await readPages(stream, "list");
    const files = pages.flatMap((page) => JSON.parse(page.toString()) as FoundFile[]).filter(isShown);
    if (files.length < fileCount) throw new Interrupted(`only some files of node ${node} can be reached`);
    const manifest = new Manifest(await readPages(stream, "manifest"));
    return files.map((file): ResultFile => {
      const entry = manifest.find(file.path, file);
      // Without digests, nothing shows that another holder has the same version.
      return Object.assign(file, defined({ sidecar }), {
        node,
        blocks: entry?.blocks ?? [],
        streams: entry ? streams : [stream],
      });
    });
  });
}

async function readPages(stream: Stream, verb: "list" | "manifest"): Promise<readonly Buffer[]> {
  const pages: Buffer[] = [];
  for (;;) {
    const page = await stream.request({ verb });
    if (page.length === 0) return pages;
    pages.push(page);
  }
}

function toEntry(file: ResultFile, path: string): SourceEntry {
  const { size, mode, blocks, link, changedAtMs: mtimeMs } = file;
  if (link !== "") return { kind: "link", path, target: link, mtimeMs };
  const readBlock = (index: number): Promise<Buffer> =>
    askInTurn(file.node, file.streams, async (stream) => {
      const offset = index * BLOCK_BYTES;
      const length = Math.min(BLOCK_BYTES, size - offset);
      const block = await stream.request({ verb: "read", path: file.path, offset, length });
      const digest = blocks[index];
      if (block.length !== length) throw new Error("the file has changed during the export");
      if (digest !== undefined && !hasDigest(block, digest)) throw new Error("the file is damaged");
      return block;
    });
  return { kind: "file", path, size, mode, mtimeMs, blocks, readBlock };
}

/** The gap of a log would read as zeros. What is left follows its notice at once. */
async function withoutGap(log: SourceFile, attempt: string): Promise<SourceFile> {
  const read = async (start: number, length: number): Promise<Buffer> => {
    const end = Math.min(start + length, log.size);
    const indexes = new Set([start, end - 1].map((offset) => Math.floor(offset / BLOCK_BYTES)));
    const blocks = await Promise.all(Array.from(indexes, log.readBlock));
    return Buffer.concat(blocks)
      .subarray(start % BLOCK_BYTES)
      .subarray(0, end - start);
  };
  try {
    const gap = await gapIn({ read }, attempt);
    if (gap === null) return log;
    const dropped = gap.end - gap.notice.length;
    const readBlock = async (index: number): Promise<Buffer> => {
      const block = await read(dropped + index * BLOCK_BYTES, BLOCK_BYTES);
      if (index === 0) gap.notice.copy(block);
      return block;
    };
    return { ...log, size: log.size - dropped, blocks: [], readBlock };
  } catch (error) {
    // The export names this file, and writes the others.
    return { ...log, blocks: [], readBlock: () => Promise.reject(error) };
  }
}

/** Rejects with `Interrupted` if a holder may still answer. */
async function askInTurn<T>(
  node: string,
  streams: readonly Stream[],
  ask: (stream: Stream) => Promise<T>,
): Promise<T> {
  const errors: Error[] = [];
  for (const stream of streams)
    try {
      return await ask(stream);
    } catch (error) {
      errors.push(error as Error);
    }
  throw (
    errors.find((error) => error instanceof Interrupted) ??
    errors[0] ??
    new Interrupted(`the files of node ${node} cannot be reached`)
  );
}

function noteTruncation(rebooted: readonly NodeResults[]): SourceEntry {
  const lines = rebooted.map(
    ({ node }) =>
      `node ${node} rebooted during the attempt, so its newest files may be truncated or missing\n`,
  );
  const text = Buffer.from(lines.join(""));
  const file = { path: TRUNCATION_NOTE, size: text.length, mode: 0o644, mtimeMs: Date.now() };
  return { kind: "file", ...file, blocks: [], readBlock: () => Promise.resolve(text) };
}
