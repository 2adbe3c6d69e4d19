import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import type { PeerHandlers } from "../../proto/gen/gpumesh/v1/Peer.ts";
import { loadMesh } from "../../proto/load.ts";
import { Lease } from "../agent/link/lease.ts";
import { bootClockMs } from "../executor/boot-clock.ts";
import { cgroupFolders, removeCgroup } from "../executor/processes/cgroup.ts";
import { findTmpfs } from "../executor/shim/deadline-file.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
import { SERVER_OPTIONS } from "../mesh/tls/channels.ts";
import { Directory } from "../mesh/members/directory.ts";
import { createListener } from "../mesh/tls/listener.ts";
import { makeMesh, type TestMesh } from "../mesh/tls/listener.fixture.ts";
import { answerPings, Witness } from "../mesh/witness/witness.ts";
import { writeDaemonCredentials } from "../security/credentials-store.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { holdOn } from "./hold-on.ts";
import { processesOf } from "./processes-of.ts";

/** Keeps the names of cgroups apart if several runs of this test share the machine. */
const meshId = `m${randomBytes(6).toString("hex")}`;
const LEASE_MS = 20_000;
const LEFT_MS = 10_000;

/** The node of a killed daemon. One part still runs there, and its lease lasts for `leftMs` more. */
let folder: DataFolder;
let mesh: TestMesh;
let executor: ProcessExecutor;
let cgroupBaseName: string;

beforeEach(async () => {
  folder = new DataFolder(mkdtempSync(join(tmpdir(), "gm-hold-")));
  mesh = await makeMesh(meshId);
  await writeDaemonCredentials(folder.identity, await mesh.issue("daemon", "killed"));
  const config = {
    meshId,
    name: "killed",
    advertise: "127.0.0.1:7480",
    pool: "default",
    spot: false,
    failureDomain: null,
    slots: 1,
  };
  await folder.writeConfig(config);
  const processes = processesOf(folder, config);
  ({ cgroupBaseName } = processes);
  executor = new ProcessExecutor(processes);
  const part = { id: "1.1", dir: join(folder.path, "part"), token: "token-of-the-test" };
  await executor.openPart(part);
  await executor.setDeadline(part, bootClockMs() + LEFT_MS);
});

afterEach(async () => {
  for (const { part } of await executor.list()) await executor.endPart(part, 0);
  for (const group of cgroupFolders(cgroupBaseName)) await removeCgroup(group);
  for (const path of [join(findTmpfs() ?? folder.path, cgroupBaseName), folder.path])
    rmSync(path, { recursive: true, force: true });
});

it("has extended the lease before the rest of the daemon is loaded", async () => {
  await hasWitnessAt(await startWitness());
  const letGo = await holdOn(folder, new Lease());
  expect(await leftNowMs()).toBeGreaterThan(LEFT_MS);
  letGo();
});

it("does not wait for a witness that is down", async () => {
  await hasWitnessAt(1);
  const letGo = await holdOn(folder, new Lease());
  expect(await leftNowMs()).toBeGreaterThan(0);
  letGo();
});

async function hasWitnessAt(port: number): Promise<void> {
  const member = { name: "witness", number: 1, address: `127.0.0.1:${port}`, raftRole: "voter" } as const;
  const witnesses = { generation: 1, members: ["witness"], leaseMs: LEASE_MS };
  await folder.writeDirectory(new Directory(meshId, [member], witnesses));
}

async function leftNowMs(): Promise<number> {
  const [part] = await executor.list();
  return (part?.deadlineMs ?? 0) - bootClockMs();
}

/** Starts a daemon that answers pings. Returns its port. */
async function startWitness(): Promise<number> {
  const witness = new Witness();
  witness.open();
  const handlers: Partial<PeerHandlers> = { Hold: (call) => answerPings(witness, "killed", call) };
  const mutual = new grpc.Server(SERVER_OPTIONS);
  mutual.addService(loadMesh().Peer.service, handlers as grpc.UntypedServiceImplementation);
  const listener = createListener({
    host: "127.0.0.1",
    port: 0,
    identity: await mesh.issue("daemon", "witness"),
    mutual,
    joining: new grpc.Server(SERVER_OPTIONS),
    limits: { drainMs: 0 },
    onRefused: () => undefined,
  });
  await listener.start();
  onTestFinished(() => listener.stop());
  return listener.port;
}
