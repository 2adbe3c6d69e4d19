import { status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import type { AssignedEntry } from "../agent/ledger.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";

/** No leader is known at first. The next call fails with this status, and later ones succeed. */
function report(code: status): ReturnType<typeof reportCheckpoint> {
  let tries = 0;
  const answer = (_: unknown, __: unknown, done: (error: Error | null, reply: object) => void): void =>
    done(tries === 2 ? Object.assign(new Error("refused"), { code }) : null, {
      stepsJson: "[]",
      partnersJson: '[["n2"]]',
      hasAllNodes: true,
    });
  const peers = { connection: () => ({ peer: { reportCheckpoint: answer } }) };
  const mesh = { peers, leaderName: () => (++tries === 1 ? null : "n1") };
  return reportCheckpoint(
    mesh as unknown as MeshAccess,
    { job: 1, attempt: { number: 1 } } as AssignedEntry,
    {},
  );
}

it("outlasts an election", () =>
  expect(report(status.UNAVAILABLE)).resolves.toEqual({ steps: [], partners: [["n2"]], hasAllNodes: true }));

it("does not repeat what the leader has refused", () =>
  expect(report(status.FAILED_PRECONDITION)).rejects.toThrow("refused"));
