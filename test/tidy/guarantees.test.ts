import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../machine.ts";
import { guaranteeComplaints } from "./guarantees.ts";

const path = "docs/guarantees.md";

it("each guarantee of the manual has a planted bug, whose test runs in CI", () => {
  const text = readFileSync(join(repositoryRoot, path), "utf8");
  expect(guaranteeComplaints({ path, text })).toEqual([]);
});

it.each([
  ["test/caches/used-node.test.ts does not run in CI", "| A | | `used-node.test.ts` | `setup-under-a-job` |"],
  ["the test of no-sync is sim, not sim:mesh", "| A | | `sim:mesh` | `no-sync` |"],
  ["no planted bug is called unknown", "| A | | `sim` | `unknown` |"],
  ["a row lacks its test or its bug: | A | | | `no-sync` |", "| A | | | `no-sync` |"],
  ["has no guarantees", "| Guarantee | Limits | Test | Planted bug |"],
])("a page is refused: %s", (what, text) => {
  expect(guaranteeComplaints({ path, text })).toMatchObject([{ what }]);
});
