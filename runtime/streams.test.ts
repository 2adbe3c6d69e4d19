import { once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { expect, it } from "vitest";
import { pump, send } from "./streams.ts";

const narrowSink = (): PassThrough => new PassThrough({ objectMode: true, highWaterMark: 1 });

it("waits for a full sink until it drains or the signal aborts", async () => {
  const sink = narrowSink();
  sink.write(1);
  await expect(send(sink, 2, AbortSignal.abort())).rejects.toThrow("aborted");
  const sent = send(sink, 3).then(() => sink.end());
  expect(await sink.toArray()).toEqual([1, 2, 3]);
  await sent;
});

it("pauses the source while the sink is full, and loses nothing", async () => {
  const [source, sink] = [Readable.from([1, 2, 3, 4]), narrowSink()];
  pump(source, sink, (number: number) => 2 * number);
  source.on("end", () => sink.end());
  await once(source, "pause");
  expect(await sink.toArray()).toEqual([2, 4, 6, 8]);
});
