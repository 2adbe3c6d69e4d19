import "reflect-metadata";
import { KeyObject, webcrypto } from "node:crypto";
import { writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import * as x509 from "@peculiar/x509";
import type { ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { Attempt__Output as Attempt } from "../../proto/gen/gpumesh/v1/Attempt.ts";
import type { CertificatesHandlers } from "../../proto/gen/gpumesh/v1/Certificates.ts";
import type { Gpu__Output as Gpu } from "../../proto/gen/gpumesh/v1/Gpu.ts";
import type { Job__Output as Job } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { Node__Output as Node } from "../../proto/gen/gpumesh/v1/Node.ts";
import { loadApi, loadMesh } from "../../proto/load.ts";
import type { ClientContext } from "./context.ts";

/** A mesh's certificate authority, with certificates for a daemon and a client, all in PEM. */
export interface TestMesh {
  readonly ca: string;
  readonly daemon: Credentials;
  readonly client: Credentials;
  /** A new certificate for the client's key, valid for a year. */
  renewed(): Promise<string>;
  context(addresses: readonly string[]): ClientContext;
}

interface Credentials {
  readonly certificate: string;
  readonly key: string;
}

export interface TestServer {
  readonly address: string;
  stop(): Promise<void>;
}

const SIGNING = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
const HOUR_MS = 3_600_000;

/** @param clientEnds by default so late that no command renews the client's certificate */
export async function makeTestMesh(clientEnds = new Date(Date.now() + 24 * HOUR_MS)): Promise<TestMesh> {
  const keys = await webcrypto.subtle.generateKey(SIGNING, true, ["sign", "verify"]);
  const notBefore = new Date(Date.now() - 2 * HOUR_MS);
  const authority = await x509.X509CertificateGenerator.createSelfSigned({
    name: "CN=test authority",
    keys,
    signingAlgorithm: SIGNING,
    notBefore,
    notAfter: new Date(Date.now() + HOUR_MS),
    extensions: [new x509.BasicConstraintsExtension(true, 0, true)],
  });
  const newPair = (): Promise<webcrypto.CryptoKeyPair> =>
    webcrypto.subtle.generateKey(SIGNING, true, ["sign", "verify"]);
  const clientKeys = await newPair();
  const issue = async (name: string, notAfter: Date, own: webcrypto.CryptoKeyPair): Promise<Credentials> => {
    const certificate = await x509.X509CertificateGenerator.create({
      subject: `CN=${name}`,
      issuer: authority.subject,
      publicKey: own.publicKey,
      signingKey: keys.privateKey,
      signingAlgorithm: SIGNING,
      notBefore,
      notAfter,
      extensions: [
        new x509.SubjectAlternativeNameExtension([
          { type: "dns", value: name },
          { type: "url", value: "gpumesh://test-mesh/client/ada" },
        ]),
      ],
    });
    const key = KeyObject.from(own.privateKey).export({ type: "pkcs8", format: "pem" });
    return { certificate: certificate.toString("pem"), key };
  };
  const ca = authority.toString("pem");
  const client = await issue("client", clientEnds, clientKeys);
  return {
    ca,
    daemon: await issue("daemon.gpumesh", new Date(Date.now() + HOUR_MS), await newPair()),
    client,
    renewed: async () =>
      (await issue("client", new Date(Date.now() + 365 * 24 * HOUR_MS), clientKeys)).certificate,
    context: (addresses) => ({ meshId: "test-mesh", addresses, ca, ...client }),
  };
}

/** Serves the API with mutual TLS on a free port of the loopback, or on the given one. */
export async function serve(
  mesh: TestMesh,
  handlers: Partial<ApiHandlers>,
  port = 0,
  certificates: CertificatesHandlers | null = null,
): Promise<TestServer> {
  const server = new grpc.Server();
  if (certificates !== null) server.addService(loadMesh().Certificates.service, certificates);
  const GetMesh: ApiHandlers["GetMesh"] = (_, done) => done(null, { version: "0.10.0" });
  server.addService(loadApi().Api.service, { GetMesh, ...handlers });
  const { certificate, key } = mesh.daemon;
  const pair = { cert_chain: Buffer.from(certificate), private_key: Buffer.from(key) };
  const credentials = grpc.ServerCredentials.createSsl(Buffer.from(mesh.ca), [pair], true);
  const bound = await new Promise<number>((resolve, reject) => {
    server.bindAsync(`127.0.0.1:${port}`, credentials, (error, found) =>
      error === null ? resolve(found) : reject(error),
    );
  });
  return {
    address: `127.0.0.1:${bound}`,
    stop: () => {
      server.forceShutdown();
      return Promise.resolve();
    },
  };
}

/** Accepts connections and never answers. */
export async function serveSilence(): Promise<TestServer & { readonly called: Promise<unknown> }> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const sockets = new Set<{ destroy(): void }>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
  });
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    called: new Promise((resolve) => server.once("connection", resolve)),
    async stop() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** An address at which nothing listens. */
export async function deadAddress(): Promise<string> {
  const server = await serveSilence();
  await server.stop();
  return server.address;
}

export function failure(code: grpc.status, details: string): grpc.ServiceError {
  return Object.assign(new Error(details), { code, details, metadata: new grpc.Metadata() });
}

export function job(fields: Partial<Job> = {}): Job {
  return {
    array: null,
    member: null,
    trial: null,
    id: 7,
    name: "train",
    workspace: "default",
    experiment: "default",
    pool: "default",
    priority: "normal",
    nodeCount: 1,
    state: "running",
    submittedAtMs: 1_000,
    submittedBy: "ada",
    startedAtMs: 2_000,
    endedAtMs: 0,
    exitCode: 0,
    reason: "",
    wait: null,
    attempts: [],
    alternative: 0,
    secrets: [],
    removedAtMs: 0,
    removedBy: "",
    evictions: 0,
    lostMs: 0,
    ranMs: 0,
    saveGapMs: 0,
    saveMs: 0,
    components: [],
    poolEvictions: 0,
    poolRanMs: 0,
    invocation: null,
    checkpoint: null,
    specJson: "{}",
    toolkit: "customToolkit",
    ...fields,
  };
}

/** An attempt on one node, `node-a`, that has started. */
export function attempt(fields: Partial<Attempt> = {}, commands: readonly string[] = ["task-0"]): Attempt {
  return {
    number: 1,
    placedAtMs: 1_500,
    startedAtMs: 2_000,
    endedAtMs: 0,
    outcome: "",
    reason: "",
    resumedFromMs: 0,
    networks: [],
    parts: [
      {
        node: "node-a",
        gpus: [],
        activity: "",
        gpuPart: "",
        interface: "",
        address: "",
        rdma: "",
        topologyFile: "",
        slots: 1,
        progress: "started",
        commands: [...commands],
      },
    ],
    ...fields,
  };
}

/** An idle node without special properties. */
export function node(fields: Partial<Node> = {}): Node {
  const nothing = {
    reason: "",
    spot: false,
    leader: false,
    jobs: [],
    labels: [],
    volumes: [],
    gpus: [],
    interfaces: [],
    rdmaPorts: [],
    driver: "",
    reservation: null,
    cleared: null,
  };
  const numbers = { number: 1, cpus: 8, slots: 8, slotsUsed: 2, sinceMs: 0, silentMs: 0 };
  const memory = { memoryMib: 65_000, memoryForJobsMib: 63_488, memoryUsedMib: 1_536, lockableMemoryKib: -1 };
  const words = { name: "a", state: "idle", address: "10.0.0.1:7480", pool: "default", version: "0.1.0" };
  return {
    ...nothing,
    ...numbers,
    ...memory,
    ...words,
    drain: null,
    shares: [],
    architecture: "x64",
    raftRole: "voter",
    ...fields,
  };
}

/** A free GPU. */
export function gpu(fields: Partial<Gpu> = {}): Gpu {
  const words = { uuid: "GPU-1", name: "H100", pciBusId: "", withheld: "" };
  return {
    index: 0,
    memoryMib: 0,
    sickSinceMs: 0,
    healthy: true,
    reasons: [],
    jobIds: [],
    nearest: [],
    ...words,
    ...fields,
  };
}

/** Writes a client's context into an existing folder. */
export function writeContext(folder: string, mesh: TestMesh, addresses: readonly string[]): void {
  const { meshId, ca, certificate, key } = mesh.context(addresses);
  writeFileSync(join(folder, "ca.pem"), ca);
  writeFileSync(join(folder, "client.pem"), certificate);
  writeFileSync(join(folder, "client.key"), key, { mode: 0o600 });
  writeFileSync(join(folder, "context.json"), JSON.stringify({ meshId, addresses }));
}
