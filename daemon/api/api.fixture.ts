import * as grpc from "@grpc/grpc-js";
import { FORMAT } from "../../model/format.ts";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { resolve } from "../../jobfile/resolve.ts";
import type { Command } from "../../model/command.ts";
import { jobId, nodeId, poolId } from "../../model/ids.ts";
import type { NodeFacts } from "../../model/node/node.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { HeldLogChunk } from "../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { ReadHeldLogRequest__Output } from "../../proto/gen/gpumesh/v1/ReadHeldLogRequest.ts";
import type { SubmitJobRequest__Output } from "../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { loadApi, loadMesh } from "../../proto/load.ts";
import { findPrincipal, type Principal } from "../../model/users/principal.ts";
import { openChannel, SERVER_OPTIONS } from "../mesh/tls/channels.ts";
import { Directory } from "../mesh/members/directory.ts";
import type { Member } from "../mesh/members/directory.ts";
import { createListener } from "../mesh/tls/listener.ts";
import type { Listener } from "../mesh/tls/listener.ts";
import type { TestMesh } from "../mesh/tls/listener.fixture.ts";
import { Peers } from "../mesh/peers.ts";
import type { Role } from "../security/ca.ts";
import { hashSecret } from "../security/join-token.ts";
import { MemoryStore } from "../state-store/testing/memory-store.ts";
import type { ApiContext } from "./api-context.ts";
import { apiService } from "./api-service.ts";
import { joinHandler } from "./nodes/join-service.ts";
import { leaderCalls } from "./leader-calls.ts";
import { writeAll } from "../mesh/server-streams.ts";

/** The time of every command in these tests (Unix ms), unless a test moves the clock. */
export const NOW = 1_700_000_000_000;
export const MESH_ID = "mesh-1";
/** The secret of the join token `t1` in every mesh made here. */
export const SECRET = "AAAAAAAAAAAAAAAAAAAAAA";

export const JOB_FILE =
  "name: train\nnodeCount: 1\nslotsPerNode: 1\ncustomToolkitSettings:\n  commandLine: train\n";

export function jobRequest(requestId: string, jobFile: string): SubmitJobRequest__Output {
  return { requestId, jobFile, array: "", secrets: {}, code: null };
}

/** The caller with a certificate of this name: an owner, unless the store has a user of that name. */
export function caller(name: string, store?: Pick<MemoryStore, "view">): Principal {
  const principal = findPrincipal(store?.view().mesh ?? null, { name, credential: { kind: "admin" } }, NOW);
  if (principal === null) throw new Error(`${name} has no access`);
  return principal;
}

/** The store of a mesh whose first node `one` has registered, with the join token `t1`. */
export async function storeOfMesh(
  authority = { certificatePem: "", privateKeyPem: "" },
): Promise<MemoryStore> {
  const store = new MemoryStore();
  const { certificatePem, privateKeyPem } = authority;
  await propose(store, {
    kind: "initialiseMesh",
    at: NOW,
    meshId: MESH_ID,
    authority: { certificatePem, privateKeyPem },
    founder: nodeId("one"),
    format: FORMAT,
  });
  const secretHash = hashSecret(SECRET);
  await propose(store, { kind: "addJoinToken", at: NOW, id: "t1", secretHash, expiresAt: NOW + 1_000 });
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  return store;
}

export async function propose(store: MemoryStore, command: Command): Promise<void> {
  const result = await store.propose(command);
  if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
}

/** Submits a trial of the sweep, as the leader does. */
export async function submitTrial(store: MemoryStore, sweep: number, index: number): Promise<void> {
  const parsed = parseJobFile(JOB_FILE);
  if (parsed.kind === "faults") throw new Error("the job file is good");
  const trial = { sweep: jobId(sweep), index, parameters: {} };
  await propose(store, { kind: "submitTrial", at: NOW, spec: { ...resolve(parsed.job), trial } });
}

/** A machine with 4 slots and no GPU, in the default pool. */
export function machine(name: string): NodeFacts {
  const inventory = {
    hostname: name,
    cpus: 4,
    memoryMiB: 1024,
    slots: 4,
    gpus: [],
    interfaces: [],
    driver: null,
  };
  return {
    id: nodeId(name),
    address: `${name}:7480`,
    network: null,
    pool: poolId("default"),
    spot: false,
    failureDomain: null,
    bootId: "boot-1",
    version: "0",
    format: FORMAT,
    inventory,
  };
}

const nobody = new Directory(MESH_ID, []);
const noPeers = new Peers(nobody, () => {
  throw new Error("this test calls no other daemon");
});

/** Peers that have received every upload that they are asked about. */
export const uploadHolders = {
  connection: () => ({
    peer: {
      hasContent: (_request: unknown, _options: unknown, reply: (error: null, found: object) => void) => {
        queueMicrotask(() => reply(null, { found: true }));
        return { cancel() {} };
      },
    },
  }),
} as unknown as Peers;

/** The context for tests that call the handlers directly. */
export function contextOf(store: MemoryStore | null, over: Partial<ApiContext> = {}): ApiContext {
  return {
    store: () => store,
    directory: nobody,
    peers: noPeers,
    now: () => NOW,
    silentMs: () => null,
    gpuMeterOf: () => null,
    activityOf: () => null,
    downloadOf: () => undefined,
    prefetchOf: () => [],
    stopAtMark: () => Promise.resolve(),
    version: "0.0.0",
    joinToken: ({ id, secret }) => `token/${id}/${secret}`,
    installer: () => null,
    httpUrl: () => Promise.resolve(null),
    explainStays: () => new Map(),
    ownProviders: [],
    async *checkProvider() {},
    ...over,
  };
}

/** Daemons that each have a listener and know each other through one directory. */
export class TestDaemons {
  readonly directory = new Directory(MESH_ID, []);
  readonly #mesh: TestMesh;
  readonly #calls = leaderCalls(
    () => [],
    () => null,
    { all: () => [] },
  );
  readonly #stops: (() => Promise<void> | void)[] = [];

  constructor(mesh: TestMesh) {
    this.#mesh = mesh;
  }

  /**
   * Starts a daemon. `leader` names the daemon that it takes for the leader. It has a replica only if a store is given.
   */
  async start(options: {
    readonly name: string;
    readonly store?: MemoryStore;
    readonly leader?: string | null;
    readonly heldLog?: (
      request: { readonly offset?: unknown },
      signal: AbortSignal,
    ) => AsyncIterable<HeldLogChunk>;
  }): Promise<string> {
    const { name, store = null, leader = null, heldLog = noLog } = options;
    const identity = await this.#mesh.issue("daemon", name);
    const peers = new Peers(this.directory, (peer) =>
      openChannel({ address: peer.address, peerName: peer.name, identity }),
    );
    const context = contextOf(store, { directory: this.directory, peers });
    const mutual = new grpc.Server(SERVER_OPTIONS);
    const leaderName = (): string | null => leader;
    mutual.addService(
      loadApi().Api.service,
      apiService({
        ...context,
        leaderCalls: () => this.#calls,
        leaderName,
        heldLogs: heldLog,
        localCalls: {
          PutContent: (call) => call.end(),
          PutTree: (call) => call.end(),
          FindFolder: (_, callback) => callback(null, {}),
          ListAudit: (_, callback) => callback(null, {}),
        },
        self: name,
      }),
    );
    mutual.addService(loadMesh().Peer.service, {
      Session: notServed,
      Shell: notServed,
      Admit: joinHandler(context, () => null),
      ReadHeldLog: (call: grpc.ServerWritableStream<ReadHeldLogRequest__Output, HeldLogChunk>) => {
        const gone = new AbortController();
        call.on("cancelled", () => gone.abort());
        writeAll(heldLog(call.request, gone.signal), call).catch((error: unknown) =>
          call.emit("error", error),
        );
      },
    });
    const joining = new grpc.Server(SERVER_OPTIONS);
    joining.addService(loadMesh().Join.service, { Join: joinHandler(context, leaderName) });
    const listener: Listener = createListener({
      host: "127.0.0.1",
      port: 0,
      identity,
      mutual,
      joining,
      limits: { drainMs: 0 },
      onRefused: () => undefined,
    });
    await listener.start();
    const address = `127.0.0.1:${listener.port}`;
    const number = this.directory.members().length + 1;
    const member: Member = { name, number, address, raftRole: store === null ? "client" : "voter" };
    this.directory.replace([...this.directory.members(), member]);
    this.#stops.push(
      () => listener.stop(),
      () => mutual.forceShutdown(),
      () => joining.forceShutdown(),
      () => peers.stop(),
    );
    return address;
  }

  /** A client of the daemon at that address, with a certificate for that role and name. */
  async client(address: string, role: Role = "client", name = "alice"): Promise<ApiClient> {
    const identity = await this.#mesh.issue(role, name);
    const channel = openChannel({ address, peerName: null, identity });
    this.#stops.push(() => channel.close());
    return new (loadApi().Api)(address, grpc.credentials.createSsl(), { channelOverride: channel });
  }

  async stop(): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop();
  }
}

/** The outcome of a unary call. */
export function reply<T>(
  send: (done: (error: grpc.ServiceError | null, reply?: T) => void) => unknown,
): Promise<T> {
  return new Promise((resolve, reject) => {
    send((error, value) => (error === null && value !== undefined ? resolve(value) : reject(error)));
  });
}

/** How many turns of the event loop went to other work meanwhile. */
export async function turnsDuring(work: () => Promise<unknown>): Promise<number> {
  let turns = 0;
  let timer = setImmediate(function next() {
    turns++;
    timer = setImmediate(next);
  });
  await work();
  clearImmediate(timer);
  return turns;
}

/** Checks the condition after every turn of the event loop until it holds; gives up after 5 s. */
export async function until(holds: () => boolean): Promise<void> {
  const deadline = performance.now() + HANG_MS;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`not within ${HANG_MS} ms: ${holds.toString()}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function noLog(): AsyncIterable<HeldLogChunk> {
  const next = (): Promise<never> => Promise.reject(new Error("this daemon holds no log"));
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

function notServed(): never {
  throw new Error("not served here");
}
