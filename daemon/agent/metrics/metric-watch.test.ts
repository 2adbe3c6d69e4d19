import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { EVENT_FILES } from "./event-files.fixture.ts";
import { MetricWatch, type MetricWatchOptions } from "./metric-watch.ts";

const EVENTS = "run/events.out.tfevents.1";
const FROM_EVENTS = { last: { step: 600, value: "NaN" }, rungs: ["0.00001", "NaN"] };

function setUp(options: Partial<MetricWatchOptions> = {}) {
  const dir = mkdtempSync(join(tmpdir(), "metric-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, "run"));
  const watch = new MetricWatch({
    metric: { name: "val/loss", goal: "minimize" },
    earlyStopping: { firstRung: 200, divisor: 3 },
    isResumed: false,
    outputs: [join(dir, "out"), join(dir, "err")],
    eventFolders: [{ path: dir }],
    eventsSince: 0,
    user: undefined,
    owner: null,
    saveCurve: () => Promise.resolve(),
    onError: (error) => expect.unreachable(String(error)),
    ...options,
  });
  return { watch, write: (name: string, data: string | Buffer) => appendFileSync(join(dir, name), data) };
}

it.each(Object.entries(EVENT_FILES))("follows an event file of %s while it grows", async (_, bytes) => {
  const { watch, write } = setUp();
  for (let at = 0; at < bytes.length; at += 17) {
    write(EVENTS, bytes.subarray(at, at + 17));
    await watch.look();
  }
  expect(await watch.finish(true)).toEqual(FROM_EVENTS);
});

it("skips large and damaged records, and finds a tag by its run", async () => {
  const { watch, write } = setUp({ metric: { name: "run/val/loss", goal: "minimize" } });
  for (const length of [1_000_000, 20]) {
    const record = Buffer.alloc(length + 16, 0xff);
    record.writeBigUInt64LE(BigInt(length));
    write(EVENTS, record);
  }
  write(EVENTS, EVENT_FILES.torch);
  expect(await watch.finish(true)).toEqual(FROM_EVENTS);
});

it("counts a value once that goes to several places, and leaves out the half line of a killed trial", async () => {
  const { watch, write } = setUp();
  write(EVENTS, EVENT_FILES.torch);
  for (const name of ["out", "err"]) write(name, "val/loss=3\nval/loss=2\nval/loss=0.");
  expect(await watch.finish(false)).toEqual({ last: { step: 2, value: "2" }, rungs: [] });
});

it("reads the whole number if a pattern matches only a part of it", async () => {
  const { watch, write } = setUp({ metric: { name: String.raw`acc (\d+)`, goal: "maximize" } });
  write("out", "acc 0\nacc 0.93\n");
  expect(await watch.finish(true)).toMatchObject({ last: { value: "0.93" } });
});

it("leaves out the event files of earlier jobs", async () => {
  const { watch, write } = setUp({ eventsSince: Infinity });
  write(EVENTS, EVENT_FILES.torch);
  write("err", "loss=3\n");
  expect(await watch.finish(true)).toEqual({ rungs: [], otherNames: ["loss"] });
});
