import { expect, it } from "vitest";
import { Directory } from "../mesh/members/directory.ts";
import { storeOfMesh } from "./leader.fixture.ts";
import { membersOfMesh } from "./membership.ts";

it("the daemons keep talking to the voters that a change removes until it is over", async () => {
  const view = (await storeOfMesh("n1", "n2", "n3")).view();
  const known = new Directory("mesh", []);
  const rolesIn = (raft: Parameters<typeof membersOfMesh>[1]): readonly string[] =>
    membersOfMesh(view, raft, known).map(({ raftRole }) => raftRole);
  // Two of three voters go at once, so the one that stays needs the answer of another one.
  const during = { voters: [2], learners: [], joint: true, outgoing: [1, 2, 3] };
  expect(rolesIn(during)).toEqual(["voter", "voter", "voter"]);
  expect(rolesIn({ voters: [2], learners: [], joint: false })).toEqual(["client", "voter", "client"]);
});
