import type { Directory } from "./directory.ts";

const ADDRESSES_MAX = 8;

/** Addresses for clients to remember. Voters come first, because a mesh that works has most of them. */
export function entryAddresses(directory: Directory): readonly string[] {
  const members = directory.members();
  const voters = members.filter(({ raftRole }) => raftRole === "voter");
  const addresses = [...voters, ...members.slice(0, ADDRESSES_MAX)].map(({ address }) => address);
  return [...new Set(addresses)].filter((address) => address !== "").slice(0, ADDRESSES_MAX);
}
