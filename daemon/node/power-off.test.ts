import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { powerOffWhenOrphaned } from "./power-off.ts";

const HOUR_MS = 3_600_000;
const MACHINE = { meshId: "1f3c1f3c-1f3c-1f3c-1f3c-1f3c1f3c1f3c", name: "gpus-1f3c-7" };
const ASKED = { ...MACHINE, powerOffAfterMs: HOUR_MS };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watch(config: typeof MACHINE, holdsState = false) {
  const powerOff = vi.fn<() => Promise<void>>().mockRejectedValue(new Error("busy"));
  const { signal } = new AbortController();
  const options = { holdsState: () => holdsState, powerOff, signal, log: () => undefined };
  return { powerOff, noteLeader: powerOffWhenOrphaned(config, options) };
}

it("powers off only after the whole time without a leader, whatever the date, and retries", async () => {
  const { powerOff, noteLeader } = watch(ASKED);
  await vi.advanceTimersByTimeAsync(HOUR_MS - 1);
  noteLeader();
  vi.setSystemTime(Date.now() + 24 * HOUR_MS);
  await vi.advanceTimersByTimeAsync(HOUR_MS - 1);
  expect(powerOff).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(powerOff).toHaveBeenCalledTimes(2);
});

it.each([
  ["by default", MACHINE, false],
  ["if no pool made it", { ...ASKED, name: "workstation" }, false],
  ["if it holds the mesh's state", ASKED, true],
])("a machine stays on %s", async (_, config, holdsState) => {
  const { powerOff } = watch(config, holdsState);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(powerOff).not.toHaveBeenCalled();
});
