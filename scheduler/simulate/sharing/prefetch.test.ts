import { expect, test } from "vitest";
import { jobId, nodeId } from "../../../model/ids.ts";
import { LINK, Links } from "./prefetch.ts";

const BYTES_PER_SECOND = LINK.bytesPerMs * 1_000;

function on(job: number, ...nodes: string[]): Parameters<Links["start"]>[0] {
  return { job: jobId(job), nodes: nodes.map(nodeId) };
}

test("a first guess is followed after 1 s, a changed one after 5 s, and the bytes on the old node are in vain", () => {
  const links = new Links();
  links.follow([on(1, "a")]);
  links.fetchUntil(10_000);
  links.follow([on(1, "b")]);
  links.fetchUntil(18_000);
  links.start(on(1, "b"), true);
  expect(links.counts).toMatchObject({
    fetchedBytes: 17 * BYTES_PER_SECOND,
    usedBytes: 3 * BYTES_PER_SECOND,
    completeStarts: 1,
  });
});

test("a node fetches for one job at a time", () => {
  const links = new Links();
  links.follow([on(1, "a"), on(2, "a")]);
  links.fetchUntil(51_000);
  links.start(on(2, "a"), true);
  expect(links.counts.usedBytes).toBe(50 * BYTES_PER_SECOND - LINK.bytesPerNode);
});

test("a node of the previous attempt fetches nothing, and one wrong node makes the guess wrong", () => {
  const links = new Links();
  links.start(on(1, "a", "b"), false);
  links.follow([on(1, "a", "c")]);
  links.fetchUntil(100_000);
  links.start(on(1, "a", "d"), true);
  expect(links.counts).toEqual({
    waitedStarts: 1,
    guessedStarts: 1,
    rightStarts: 0,
    completeStarts: 0,
    neededBytes: LINK.bytesPerNode,
    fetchedBytes: LINK.bytesPerNode,
    usedBytes: 0,
  });
});
