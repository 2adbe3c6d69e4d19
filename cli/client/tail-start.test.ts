import * as fc from "fast-check";
import { expect, it } from "vitest";
import { tailStart } from "./tail-start.ts";

it("finds where the last lines begin, however long they are", async () => {
  const line = fc.oneof(fc.string({ maxLength: 20 }), fc.constant("x".repeat(40_000)));
  await fc.assert(
    fc.property(
      fc.array(line, { maxLength: 12 }),
      fc.boolean(),
      fc.integer({ min: 1, max: 14 }),
      async (texts, isEnded, count) => {
        const lines = texts.map((text) => text.replaceAll("\n", " "));
        const log = Buffer.from(lines.join("\n") + (isEnded && lines.length > 0 ? "\n" : ""));
        async function* open(offset: number) {
          const start = Math.max(0, log.length + offset);
          for (let at = start; at < log.length; at += 30_000)
            yield {
              offset: at,
              data: log.subarray(at, at + 30_000),
              end: false,
              afterGap: false,
              writtenAtMs: 0,
              hasGap: false,
              mayBeTruncated: false,
            };
        }
        const start = await tailStart(open, count);
        const ends = log.toString().replace(/\n$/, "").split("\n");
        const expected = ends.slice(-count).join("\n");
        expect(log.subarray(start).toString().replace(/\n$/, "")).toBe(expected);
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

it("begins at 0 in an empty log", async () => {
  async function* open(offset: number) {
    const flags = { end: false, afterGap: false, hasGap: false, mayBeTruncated: false };
    yield { offset, data: Buffer.alloc(0), writtenAtMs: 0, ...flags };
  }
  expect(await tailStart(open, 1)).toBe(0);
});

it.each([
  ["a progress bar", 10, "\r", 64],
  ["very many short lines", 80 * 1_024, `${"x".repeat(1_023)}\n`, 80],
])("of 200 MiB of %s, %d lines begin within the limit", async (_, lines, line, mebibytes) => {
  const data = Buffer.alloc(1_048_576, line);
  const size = 200 * data.length;
  async function* open(from: number) {
    for (let offset = Math.max(0, size + from); offset < size;) {
      const piece = data.subarray(offset % data.length);
      yield { offset, data: piece };
      offset += piece.length;
    }
  }
  expect((size - (await tailStart(open, lines))) / data.length).toBe(mebibytes);
});
