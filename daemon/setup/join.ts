import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { certificatesIn } from "../../runtime/certificate-chain.ts";
import { loadMesh } from "../../proto/load.ts";
import { ChannelError, fetchAuthority, openJoiningChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import { Directory } from "../mesh/members/directory.ts";
import { membersOf } from "../mesh/members/directory-wire.ts";
import { createKeyAndRequest, spkiDigestOf } from "../security/ca.ts";
import {
  readDaemonCredentials,
  writeClientContext,
  writeDaemonCredentials,
} from "../security/credentials-store.ts";
import { parseJoinToken } from "../security/join-token.ts";
import { askMesh } from "./ask-mesh.ts";
import { mustBeWritable, wantsContext } from "./context-location.ts";
import type { DaemonConfig, DataFolder, NodeSettings } from "./data-folder.ts";
import { checkConfig, SETTINGS_DEFAULT, SetupError } from "./data-folder.ts";
import { alreadyOf } from "./init.ts";
import { makePortKey } from "./installer-endpoint.ts";
import { localAddress } from "./listen-address.ts";
import { daemonOf } from "./lock.ts";

/** The name of a removed node is free once its lease has ended, some seconds after `node remove --now`. */
const NAME_FREE_MS_MAX = 30_000;

/** The most daemons that a client context names. The client needs only one of them. */
const CONTEXT_ADDRESSES_MAX = 16;

export type JoinOptions = NodeSettings & {
  readonly folder: DataFolder;
  readonly token: string;
  /** The folder for this machine's client credentials, which may do everything; null for none. */
  readonly contextDir: string | null;
};

/**
 * Joins a mesh and gets this machine its certificates. It trusts only the authority that the token names. A second call
 * continues an interrupted one, as the same node.
 */
export async function joinMesh(options: JoinOptions): Promise<{ readonly meshId: string }> {
  const { folder, token: text, contextDir, ...rest } = options;
  // Check this before the call, because a name that the mesh has admitted can never be used again.
  checkConfig(rest);
  const parsed = parseJoinToken(text);
  if (parsed.kind === "fault") throw new SetupError(parsed.message);
  const { token } = parsed;
  const existing = folder.readConfig();
  if (existing !== null) return goOn(folder, existing, rest, token.digest);
  const authorityPem = await fetchAuthority(token.address, token.digest).catch((error: unknown) => {
    throw error instanceof ChannelError ? new SetupError(error.message) : error;
  });
  const newContext = contextDir !== null && (await wantsContext(contextDir, token.digest, authorityPem));
  if (newContext) await mustBeWritable(contextDir);
  const daemon = await createKeyAndRequest(rest.name);
  const client = await createKeyAndRequest(rest.name);
  const request = {
    requestId: await requestIdOf(folder, rest.name, token.digest),
    tokenId: token.id,
    tokenSecret: token.secret,
    name: rest.name,
    certificateRequest: daemon.requestPem,
    clientCertificateRequest: newContext ? client.requestPem : "",
  };
  const channel = openJoiningChannel(token.address, authorityPem);
  const joining = new (loadMesh().Join)(token.address, unusedCredentials, { channelOverride: channel });
  const reply = await askMesh(token.address, joining, "join", request, NAME_FREE_MS_MAX);
  const { meshId } = reply;
  // An interrupted init may have left this file.
  await folder.removeBootstrap();
  await writeDaemonCredentials(folder.identity, {
    authorityPem: reply.authorities,
    certificatePem: reply.certificate,
    privateKeyPem: daemon.privateKeyPem,
  });
  const directory = new Directory(meshId, reply.directory === null ? [] : membersOf(reply.directory));
  await folder.writeDirectory(directory);
  const known = directory
    .members()
    .map((member) => member.address)
    .filter((address) => address !== "");
  if (newContext)
    await writeClientContext(contextDir, {
      credentials: {
        authorityPem: reply.authorities,
        certificatePem: reply.clientCertificate,
        privateKeyPem: client.privateKeyPem,
      },
      meshId,
      addresses: [...new Set([localAddress(rest), token.address, ...known])].slice(0, CONTEXT_ADDRESSES_MAX),
    });
  await makePortKey(folder, rest);
  const { pool: tokensPool, spot } = reply;
  await folder.writeConfig({ meshId, pool: tokensPool || SETTINGS_DEFAULT.pool, spot, ...rest });
  return { meshId };
}

/** Continues on a machine that has joined. Its settings can still be corrected until a leader has accepted its daemon. */
async function goOn(
  folder: DataFolder,
  existing: DaemonConfig,
  said: NodeSettings,
  digest: string,
): Promise<{ readonly meshId: string }> {
  const { meshId, ...made } = existing;
  const wanted = { pool: made.pool, spot: made.spot, ...said };
  const identity = await readDaemonCredentials(folder.identity);
  const sameMesh =
    identity.kind === "found" &&
    certificatesIn(identity.credentials.authorityPem + identity.credentials.certificatePem).some(
      (one) => spkiDigestOf(one) === digest,
    );
  if (!sameMesh || made.name !== wanted.name) throw alreadyOf(folder, existing);
  if (isDeepStrictEqual(made, wanted)) return { meshId };
  if (folder.readWelcomedBoot() !== null || daemonOf(folder) !== null) throw alreadyOf(folder, existing);
  await folder.writeConfig({ meshId, ...wanted });
  return { meshId };
}

/** The id of the join request. It is written to disk before the call, because the answer may get lost. */
async function requestIdOf(folder: DataFolder, name: string, digest: string): Promise<string> {
  const begun = folder.readJoinAttempt();
  if (begun?.name === name && begun.digest === digest) return begun.requestId;
  const requestId = randomUUID();
  await folder.writeJoinAttempt({ requestId, name, digest });
  return requestId;
}
