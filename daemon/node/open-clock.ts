import { join } from "node:path";
import { z } from "zod";
import { readDisposable, writeDurably } from "../../runtime/node-files.ts";
import { every } from "../../runtime/periodic.ts";
import { bootClockMs, readBootId } from "../executor/boot-clock.ts";
import { CLOCKS_AGREE_MS, MeshClock, type ClockSample } from "../mesh/mesh-clock.ts";

const SAVE_EVERY_MS = 60_000;

const clockSample = z.object({
  bootId: z.string(),
  bootMs: z.number(),
  wallMs: z.number(),
  aheadMs: z.number(),
  afterBoot: z.boolean(),
});

/** The mesh's clock on this machine. The next daemon goes on from the sample in the data folder, if that can be read. */
export function openClock(dataFolder: string, signal: AbortSignal): MeshClock {
  const path = join(dataFolder, "clock.json");
  const clock = new MeshClock(
    { bootId: readBootId(), bootMs: bootClockMs, wallMs: () => Date.now() },
    readDisposable(path, (text) => clockSample.parse(JSON.parse(text))) ?? null,
  );
  let saved: ClockSample | undefined;
  const save = async (): Promise<void> => {
    const { sample } = clock;
    const isSaved =
      saved &&
      sample.bootMs - saved.bootMs < SAVE_EVERY_MS &&
      Math.abs(sample.wallMs - saved.wallMs) < SAVE_EVERY_MS &&
      Math.abs(sample.aheadMs - saved.aheadMs) < CLOCKS_AGREE_MS;
    if (!isSaved) await writeDurably(path, JSON.stringify((saved = sample)));
  };
  // The disk may be full. The next daemon then has an older sample.
  every(1_000, save, { signal, onError: () => undefined });
  return clock;
}
