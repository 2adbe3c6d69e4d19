import { expect, it } from "vitest";
import type { Member } from "./directory.ts";
import { FoundAddresses } from "./found-addresses.ts";

const at = (address: string): Member => ({ name: "one", number: 1, address, raftRole: "voter" });

it("replaces the address that a leader still names, until the leader names another one", () => {
  const found = new FoundAddresses();
  found.note(at("old:1"), "new:1");
  expect(found.applyTo([at("old:1")])).toEqual([at("new:1")]);
  // It moved once more before the leader knew of the first time.
  found.note(at("new:1"), "newer:1");
  expect(found.applyTo([at("old:1")])).toEqual([at("newer:1")]);
  expect(found.applyTo([at("newest:1")])).toEqual([at("newest:1")]);
  expect(found.applyTo([at("old:1")])).toEqual([at("old:1")]);
});
