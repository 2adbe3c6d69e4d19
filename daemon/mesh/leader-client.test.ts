import type { ServiceError } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { LeaderClient, NoLeader } from "./leader-client.ts";
import type { PeerConnection } from "./peers.ts";

const n1 = {} as PeerConnection;
const peers = { connection: (name: string) => (name === "n1" ? n1 : null) };

it("looks the leader up for each call, and sends nothing without its address", async () => {
  const names = [null, "n2", "n1"];
  const leader = new LeaderClient(peers, () => names.shift() ?? null);
  const send = vi.fn();
  await expect(leader.call(1_000, send)).rejects.toThrow(NoLeader);
  await expect(leader.call(1_000, send)).rejects.toThrow(NoLeader);
  expect(send).not.toHaveBeenCalled();
  expect(await leader.call(1_000, (connection, _, done) => done(null, connection))).toBe(n1);
});

it("passes the leader's error on unchanged", async () => {
  const refusal = new Error("refused") as ServiceError;
  const leader = new LeaderClient(peers, () => "n1");
  await expect(leader.call(1_000, (_, __, done) => done(refusal))).rejects.toBe(refusal);
});
