import { expect, it } from "vitest";
import { Directory } from "../../mesh/members/directory.ts";
import { Callees } from "./callees.ts";

it.each([
  { by: "other", through: "other" },
  { by: "self", through: null },
])("a silent leader that $by names is called through $through", ({ by, through }) => {
  const callees = new Callees("self", new Directory("mesh", []));
  callees.isSilent({ name: "leader", through: null, isHinted: false });
  callees.sentTo("leader", by);
  expect(callees.next()).toEqual({ name: "leader", through, isHinted: true });
});
