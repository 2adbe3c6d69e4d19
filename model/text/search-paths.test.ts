import { expect, it } from "vitest";
import { dropOwnEntry } from "./search-paths.ts";

it.each([
  ["/x:$LD_LIBRARY_PATH", "/x"],
  ["${LD_LIBRARY_PATH}:/x:$ORIGIN", "/x:$ORIGIN"],
])("the search path %s is %s where it had no value", (value, meant) => {
  expect(dropOwnEntry("LD_LIBRARY_PATH", value)).toBe(meant);
});
