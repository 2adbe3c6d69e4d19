import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Directory, type Member } from "../mesh/members/directory.ts";
import { KeptDirectory } from "./kept-directory.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const clients = (count: number): Member[] =>
  Array.from({ length: count }, (_, at) => ({
    name: `n${at}`,
    number: at + 1,
    address: `n${at}:1`,
    raftRole: "client",
  }));

/** `written` has the number of members at each write. */
function keep(count: number): { directory: Directory; kept: KeptDirectory; written: number[] } {
  const directory = new Directory("mesh", clients(count));
  const written: number[] = [];
  const writeDirectoryNow = (): void => void written.push(directory.members().length);
  const kept = new KeptDirectory(directory, { writeDirectoryNow }, () => undefined);
  directory.onChange(() => kept.follow());
  return { directory, kept, written };
}

test("a small mesh writes each change at once", () => {
  const { directory, written } = keep(3);
  for (const count of [4, 5]) directory.replace(clients(count));
  expect(written).toEqual([4, 5]);
});

test("a large mesh gathers the clients that join, and writes the rest when it stops", () => {
  const { directory, kept, written } = keep(200);
  for (let count = 201; count <= 300; count += 1) directory.replace(clients(count));
  expect(written).toEqual([201]);
  vi.runAllTimers();
  directory.replace(clients(301));
  kept.stop();
  expect(written).toEqual([201, 300, 301]);
});

test("a large mesh writes a new raft member and new witnesses at once", () => {
  const { directory, kept, written } = keep(200);
  directory.replace(clients(201));
  const members = clients(202).map((one, at): Member => (at === 7 ? { ...one, raftRole: "learner" } : one));
  directory.replace(members, { generation: 1, members: ["n1"], leaseMs: 6_000 });
  expect([written, kept.witnessGeneration]).toEqual([[201, 202], 0]);
  directory.takeNextWitnesses();
  expect(kept.witnessGeneration).toBe(1);
});

test("a disk that fails leaves the old witnesses in force", () => {
  const directory = new Directory("mesh", clients(3));
  const writeDirectoryNow = (): never => {
    throw new Error("ENOSPC");
  };
  const kept = new KeptDirectory(directory, { writeDirectoryNow }, () => undefined);
  directory.replace(clients(3), { generation: 1, members: ["n1"], leaseMs: 6_000 });
  directory.takeNextWitnesses();
  expect([kept.follow(), kept.witnessGeneration]).toEqual([false, 0]);
});
