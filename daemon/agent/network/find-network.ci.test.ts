import { Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { JobSpec } from "../../../model/job/job.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import { assignedEntry, attemptOf, jobSpec } from "../testing/agent.fixture.ts";
import type { Readiness } from "../part/hooks/hook.ts";
import { findNetwork } from "./find-network.ts";
import { serveProbe } from "./remote-prober.ts";

/** Two daemons on one machine, which gives both the same addresses: no network tells them apart. */
const servers = new PeerServers();
const lines: string[] = [];
beforeAll(async () => {
  await servers.start("n2", { Probe: (call) => serveProbe(servers.peers, call) });
});
afterAll(() => servers.stop());

async function find(
  other: string,
  spec: Partial<JobSpec> = {},
  before = (): void => undefined,
): Promise<Readiness> {
  const attempt = await attemptOf({ nodes: ["n1", other] });
  const entry = await assignedEntry({ attempt, spec: { ...jobSpec(2), ...spec } });
  const options = { peers: servers.peers, log: (line: string) => lines.push(line) };
  before();
  return findNetwork(options, entry, new AbortController().signal);
}

describe("a job whose nodes have no network in common", () => {
  it("is refused, with the reason", async () => {
    const reason = expect.stringMatching(/^no network connects all nodes of the job/);
    expect(await find("n2")).toMatchObject({ kind: "refused", reason, survey: expect.any(Array) });
  });

  it("starts anyway if each node runs its own command, or the job names its network", async () => {
    const toolkit = { kind: "everyNode", commandLine: "hostname", processesPerNode: null } as const;
    expect(await find("n2", { toolkit })).toMatchObject({ kind: "prepared", survey: expect.any(Array) });
    const survey = [{ reason: "n1 does not reach lost (no answer)", cut: [[0, 1]] }];
    expect(await find("lost", { toolkit })).toMatchObject({ kind: "prepared", survey });
    const environment = [{ name: "NCCL_SOCKET_IFNAME", value: "ib0" }];
    expect(await find("n2", { environment })).toEqual({ kind: "prepared" });
  });
});

it("a plain command on each node waits for the test of the network while a daemon is busy", async () => {
  const notBusy = sleep(4_000);
  await servers.start("busy", { Probe: (call) => void notBusy.then(() => serveProbe(servers.peers, call)) });
  const toolkit = { kind: "everyNode", commandLine: "hostname", processesPerNode: null } as const;

  const withBusyNode = await find("busy", { toolkit });

  const withIdleNode = await find("n2", { toolkit });
  expect(JSON.stringify(withBusyNode).replaceAll("busy", "n2")).toBe(JSON.stringify(withIdleNode));
});

it("a gang starts without a search if its node cannot open a port, and the daemon goes on", async () => {
  const failToListen = (): void => {
    vi.spyOn(Server.prototype, "listen").mockImplementationOnce(function fail(this: Server) {
      process.nextTick(() => this.emit("error", new Error("EMFILE")));
      return this;
    });
  };
  expect(await find("n2", {}, failToListen)).toEqual({ kind: "prepared" });
  expect(lines.at(-1)).toBe("cannot find a network for attempt 7.1: Error: EMFILE");
});
