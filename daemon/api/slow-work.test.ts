import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SlowWork, type WorkOrder } from "./slow-work.ts";
import { errorMessage } from "../../runtime/errors.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start() {
  const copies = new SlowWork<string>();
  const runs: (PromiseWithResolvers<string> & { readonly signal: AbortSignal })[] = [];
  const run: WorkOrder<string>["run"] = (onProgress, signal) => {
    const result = Promise.withResolvers<string>();
    runs.push({ ...result, signal });
    onProgress("1 GB of 2 GB");
    return result.promise;
  };
  /** Resolves with the result, or with the message of the error. */
  const ask = async (request: string, key: string): Promise<string> => {
    const order = () => Promise.resolve({ key, activity: `copying ${key}`, run });
    const answer = copies.ask(request, order).catch(errorMessage);
    await vi.advanceTimersByTimeAsync(2_000);
    return answer;
  };
  return { runs, ask };
}

it("a repeated request stays with its version, and others share that copy", async () => {
  const { runs, ask } = start();
  expect(await ask("first", "save1")).toContain("still copying save1: 1 GB of 2 GB");
  for (let call = 0; call < 100; call++) expect(await ask("first", "save2")).toContain("copying save1");
  await ask("second", "save1");
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([false]);
  runs[0]?.resolve("tree");
  expect([await ask("first", "save2"), await ask("second", "save2")]).toEqual(["tree", "tree"]);
});

it("a failure between two calls reaches the second, and the next call tries again", async () => {
  const { runs, ask } = start();
  await ask("request", "save1");
  runs[0]?.reject(new Error("the disk is full"));
  expect(await ask("request", "save1")).toBe("the disk is full");
  await ask("request", "save1");
  expect(runs).toHaveLength(2);
});

it("a copy ends when nobody asks for it any more", async () => {
  const { runs, ask } = start();
  await ask("request", "save1");
  await vi.advanceTimersByTimeAsync(60_000);
  expect(runs[0]?.signal.aborted).toBe(true);
});
