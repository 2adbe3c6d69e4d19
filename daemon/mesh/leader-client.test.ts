import type { ServiceError } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { LeaderClient, NoLeader } from "./leader-client.ts";
import type { PeerConnection } from "./peers.ts";

const dial = vi.fn((request, _, done) => void done(null, request));
const n1 = { peer: { dial } } as unknown as PeerConnection;
const peers = { connection: (name: string) => (name === "n1" ? n1 : null) };

it("looks the leader up for each call, and sends nothing without its address", async () => {
  const names = [null, "n2", "n1"];
  const leader = new LeaderClient(peers, () => names.shift() ?? null);
  await expect(leader.call(1_000, "peer.dial", {})).rejects.toThrow(NoLeader);
  await expect(leader.call(1_000, "peer.dial", {})).rejects.toThrow(NoLeader);
  expect(dial).not.toHaveBeenCalled();
  expect(await leader.call(1_000, "peer.dial", { addresses: ["a"] })).toEqual({ addresses: ["a"] });
});

it("passes the leader's error on unchanged", async () => {
  const refusal = new Error("refused") as ServiceError;
  const leader = new LeaderClient(peers, () => "n1");
  dial.mockImplementationOnce((_, __, done) => void done(refusal));
  await expect(leader.call(1_000, "peer.dial", {})).rejects.toBe(refusal);
});
