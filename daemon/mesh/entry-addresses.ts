import type { Directory } from "./directory.ts";

const addressesMax = 8;

/** Addresses for clients to remember. Voters come first, because a mesh that works has most of them. */
export function entryAddresses(directory: Directory): readonly string[] {
  const members = directory.members();
  const voters = members.filter(({ raftRole }) => raftRole === "voter");
  const addresses = [...voters, ...members.slice(0, addressesMax)].map(({ address }) => address);
  return [...new Set(addresses)].filter((address) => address !== "").slice(0, addressesMax);
}
