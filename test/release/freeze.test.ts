// Needs: release
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { freeze, FROZEN_FILE } from "./freeze.ts";

it("the frozen state machine is the one that its release's commit gives", async () => {
  // A difference of one long line would say nothing.
  const isFresh = readFileSync(FROZEN_FILE, "utf8") === (await freeze());
  expect(isFresh, "run npm run freeze, and commit the result").toBe(true);
});
