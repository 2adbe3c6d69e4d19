import { afterEach, expect, it } from "vitest";
import { ProcessHarness } from "../executor/testing/process-executor-harness.ts";
import { cleanUp } from "./testing/agent.fixture.ts";
import { GpuNode } from "./testing/gpu-node.fixture.ts";

afterEach(cleanUp);

const RACES = 500;
/** Leaves two kinds of processes on the GPU: those that only KILL ends, and one that has left its session. */
const stubborn =
  "( ( trap '' TERM; exec sleep 1000 ) & ) & setsid sleep 1000 & trap '' TERM; exec sleep 1000";

it(`of ${RACES} attempts that follow each other on a GPU, none ever meets the one before it there`, async () => {
  const node = await GpuNode.start("n1", new ProcessHarness("auto"));
  let running = await node.prepare(1, stubborn);
  await node.start(running);
  for (let number = 2; number <= RACES + 1; number += 1) {
    const next = await node.prepare(number, stubborn);
    const started = node.start(next);
    // Some attempts take longer to end than the next one takes to begin.
    node.line.stop(running, 1, (number % 4) * 40);
    await started;
    running = next;
  }
  await node.stop(running);
  expect(node.recorded()).toEqual(Array.from({ length: RACES + 1 }, (_, at) => String(at + 1)));
});
