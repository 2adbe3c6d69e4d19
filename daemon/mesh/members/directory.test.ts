import { describe, expect, it } from "vitest";
import type { Directory__Output } from "../../../proto/gen/gpumesh/v1/Directory.ts";
import { messageOf, READ_OPTIONS } from "../../../proto/load.ts";
import { Directory } from "./directory.ts";
import type { Member, WitnessSet } from "./directory.ts";
import { directoryMessage, membersOf, usersOf } from "./directory-wire.ts";

const one: Member = { name: "one", number: 1, address: "one:1", raftRole: "voter" };
const two: Member = { name: "two", number: 2, address: "", raftRole: "client" };

describe("a directory", () => {
  it("finds its members by name and by number", () => {
    const directory = new Directory("mesh", [one, two]);
    expect([directory.byName("two"), directory.byNumber(1)]).toEqual([two, one]);
    expect([directory.byName("three"), directory.byNumber(3)]).toEqual([undefined, undefined]);
  });

  it("reports only changes, and the order of the members is none", () => {
    const directory = new Directory("mesh", []);
    let heard = 0;
    const stop = directory.onChange(() => (heard += 1));
    directory.replace([two, one]);
    directory.replace([one, two]);
    expect(heard).toBe(1);
    expect(directory.members()).toEqual([one, two]);
    directory.replace([one, { ...two, raftRole: "learner" }]);
    expect(heard).toBe(2);
    stop();
    directory.replace([]);
    expect(heard).toBe(2);
  });

  it("knows who has taken another member's address, until a leader names new ones", () => {
    const [first, second] = [one, { ...two, address: "two:1" }];
    const directory = new Directory("mesh", [first, second]);
    const addresses = (): readonly string[] => directory.members().map(({ address }) => address);
    directory.found(first, "two:1");
    expect(addresses()).toEqual(["two:1", ""]);
    directory.replace([first, { ...second, raftRole: "learner" }]);
    expect(addresses()).toEqual(["two:1", ""]);
    directory.replace([first, { ...second, address: "two:2" }]);
    expect(addresses()).toEqual(["two:1", "two:2"]);
  });

  it("relies on a newer set of witnesses only when told to, and never again on an earlier one", () => {
    const set = (generation: number): WitnessSet => ({ generation, members: ["one"], leaseMs: 6_000 });
    const directory = new Directory("mesh", [one], set(1));
    directory.replace([one], set(3));
    directory.replace([one], set(2));
    directory.replace([one, two]);
    expect([directory.witnesses(), directory.nextWitnesses()]).toEqual([set(1), set(3)]);
    directory.takeNextWitnesses();
    directory.replace([one], set(1));
    expect([directory.witnesses(), directory.nextWitnesses()]).toEqual([set(3), null]);
  });

  it("says over the wire that a user's name was reused", () => {
    const users = [{ name: "ada", number: 2, role: "reader", isNameReused: true }] as const;
    const type = messageOf("Directory");
    const sent = directoryMessage(new Directory("mesh", [], undefined, undefined, users));
    const bytes = type.encode(type.fromObject(sent)).finish();
    const received = type.toObject(type.decode(bytes), READ_OPTIONS) as Directory__Output;
    expect(usersOf(received)).toEqual(users);
  });

  it("is the same after encoding, and a role of a newer version becomes client", () => {
    const witnesses = { generation: 3, members: ["one"], leaseMs: 6_000 };
    const message = directoryMessage(new Directory("mesh", [one, two], witnesses));
    const { meshId, nodes } = message;
    const entries = (nodes ?? []).map((entry) => ({
      name: String(entry.name),
      number: Number(entry.number),
      address: String(entry.address),
      raftRole: String(entry.raftRole),
    }));
    expect(meshId).toBe("mesh");
    expect(
      membersOf({
        meshId: "mesh",
        nodes: entries,
        witnesses,
        removed: null,
        people: null,
        digest: "",
        changes: null,
      }),
    ).toEqual([one, two]);
    expect(message.witnesses).toEqual(witnesses);
    const [member] = membersOf({
      meshId: "mesh",
      nodes: entries.map((it) => ({ ...it, raftRole: "observer" })),
      witnesses: null,
      removed: null,
      digest: "",
      changes: null,
      people: null,
    });
    expect(member?.raftRole).toBe("client");
  });
});
