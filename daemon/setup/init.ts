import { randomBytes, X509Certificate } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { shellWord } from "../../model/text/shell-word.ts";
import {
  CERTIFICATE_DAYS,
  createAuthority,
  createKeyAndRequest,
  issueCertificate,
  spkiDigestOf,
} from "../security/ca.ts";
import type { Authority, Role } from "../security/ca.ts";
import { writeClientContext, writeDaemonCredentials } from "../security/credentials-store.ts";
import type { Credentials } from "../security/credentials-store.ts";
import { formatJoinToken, hashSecret, newTokenSecret } from "../security/join-token.ts";
import { Directory } from "../mesh/members/directory.ts";
import { mustBeWritable, wantsContext } from "./context-location.ts";
import type { DaemonConfig, DataFolder, NodeSettings } from "./data-folder.ts";
import { checkConfig, SETTINGS_DEFAULT, SetupError } from "./data-folder.ts";
import { makePortKey } from "./installer-endpoint.ts";
import { localAddress } from "./listen-address.ts";
import { daemonOf } from "./lock.ts";

export const TOKEN_VALID_MS = 3_600_000;
/** The user name in the first client context. */
const FIRST_USER = "admin";

export type InitOptions = NodeSettings & {
  readonly folder: DataFolder;
  /** The folder for the first user's credentials. */
  readonly contextDir: string;
  readonly now: () => number;
};

export interface MadeMesh {
  readonly meshId: string;
  /** Null if the mesh already exists. One of its daemons can then make a token. */
  readonly token: string | null;
}

/**
 * Makes a mesh with one daemon: its certificate authority, the daemon's identity, the first user's credentials and a join
 * token. A second call continues an interrupted one, and changes nothing in an existing mesh.
 */
export async function initMesh(options: InitOptions): Promise<MadeMesh> {
  const { folder, contextDir, now, ...settings } = options;
  const rest = { ...SETTINGS_DEFAULT, ...settings };
  checkConfig(rest);
  const existing = folder.readConfig();
  if (existing !== null && (folder.readBootstrap() === null || daemonOf(folder) !== null)) {
    const { meshId, ...made } = existing;
    if (isDeepStrictEqual(made, rest)) return { meshId, token: null };
    throw alreadyOf(folder, existing);
  }
  if (existing !== null && existing.name !== rest.name) throw alreadyOf(folder, existing);

  const begun = await authorityOf(folder);
  const newContext = await wantsContext(contextDir, begun?.authority.spkiDigest ?? null);
  if (newContext) await mustBeWritable(contextDir);
  const meshId = begun?.meshId ?? `m${randomBytes(6).toString("hex")}`;
  const authority = begun?.authority ?? (await createAuthority(meshId));
  const secret = newTokenSecret();
  const token = { id: randomBytes(4).toString("hex"), secretHash: hashSecret(secret) };
  const self = { name: rest.name, number: 1, address: rest.advertise, raftRole: "voter" } as const;
  // The mesh's id and authority are written first, because everything after them can be made again.
  await folder.writeDirectory(new Directory(meshId, [self]));
  const { certificatePem, privateKeyPem, spkiDigest: digest } = authority;
  await folder.writeBootstrap({
    authority: { certificatePem, privateKeyPem },
    token: { ...token, expiresAt: now() + TOKEN_VALID_MS },
  });
  await writeDaemonCredentials(folder.identity, await issue(authority, meshId, "daemon", rest.name, now()));
  if (newContext)
    await writeClientContext(contextDir, {
      credentials: await issue(authority, meshId, "client", FIRST_USER, now()),
      meshId,
      addresses: [...new Set([localAddress(rest), rest.advertise])],
    });
  await makePortKey(folder, rest);
  // The configuration is written last. It marks the folder as complete.
  await folder.writeConfig({ meshId, ...rest });
  return { meshId, token: formatJoinToken({ address: rest.advertise, digest, id: token.id, secret }) };
}

/** The error for a folder that already belongs to a node. */
export function alreadyOf(folder: DataFolder, { name, meshId }: DaemonConfig): SetupError {
  return new SetupError(
    `${folder.path} already belongs to ${name} of mesh ${meshId}. ` +
      `To start it: gpumeshd run --data ${shellWord(folder.path)}. For another node, give another folder with --data`,
  );
}

/** The mesh that an interrupted call began in this folder; null if there is none. */
async function authorityOf(
  folder: DataFolder,
): Promise<{ readonly meshId: string; readonly authority: Authority } | null> {
  const meshBootstrap = folder.readBootstrap();
  const directory = folder.readDirectory();
  if (meshBootstrap === null || directory === null) return null;
  const spkiDigest = spkiDigestOf(new X509Certificate(meshBootstrap.authority.certificatePem));
  return { meshId: directory.meshId, authority: { ...meshBootstrap.authority, spkiDigest } };
}

async function issue(
  authority: Authority,
  meshId: string,
  role: Role,
  name: string,
  now: number,
): Promise<Credentials> {
  const { privateKeyPem, requestPem } = await createKeyAndRequest(name);
  const options = { meshId, role, name, requestPem, days: CERTIFICATE_DAYS, now: new Date(now) };
  const issued = await issueCertificate(authority, options);
  if (issued.kind === "fault") throw new SetupError(issued.message);
  return { authorityPem: authority.certificatePem, certificatePem: issued.certificatePem, privateKeyPem };
}
