import { expect, it } from "vitest";
import { callsModule } from "./modules.ts";

it.each([
  ["module load cuda", true],
  ["cd run && ml purge", true],
  ["if true; then module -q load gcc; fi", true],
  ["# module load cuda", false],
  ["python -m module train", false],
])("%s calls module: %s", (line, calls) => {
  expect(callsModule(`#!/bin/bash\n${line}\n`)).toBe(calls);
});
