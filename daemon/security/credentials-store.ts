import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { z } from "zod";
import { rejoinAdvice } from "./rejoin-advice.ts";
import { certificatesIn, leadsTo } from "../../runtime/certificate-chain.ts";
import { ifExists } from "../../runtime/if-exists.ts";
import { finishReplacement, replaceFiles } from "./atomic-files.ts";
import { identityOf, type Identity, type Role } from "./identity.ts";
import { meshIdSchema } from "./names.ts";

/**
 * The credentials of one member: its certificate and key, and the authorities that it trusts, the newest first. All
 * are PEM. The certificate has a chain only if the mesh has rotated its key.
 */
export type Credentials = {
  readonly authorityPem: string;
  readonly certificatePem: string;
  readonly privateKeyPem: string;
};

/** How a client reaches a mesh: its credentials, and the addresses of daemons to try, as `host:port`. */
export type ClientContext = {
  readonly credentials: Credentials;
  readonly meshId: string;
  readonly addresses: readonly string[];
  /** The addresses are forwarded ports, and the only way to the mesh. */
  readonly forwarded?: true | undefined;
};

export type StoreFault = { readonly kind: "fault"; readonly message: string };

export type DaemonCredentialsResult =
  | {
      readonly kind: "found";
      readonly credentials: Credentials;
      readonly identity: Identity;
      /**
       * When the certificate expires. An expired one is still returned, because only the caller knows whether it
       * matters.
       */
      readonly notAfter: Date;
    }
  | { readonly kind: "absent" }
  | StoreFault;

export type ClientContextResult =
  | {
      readonly kind: "found";
      readonly context: ClientContext;
      readonly identity: Identity;
      readonly notAfter: Date;
    }
  | { readonly kind: "absent" }
  | StoreFault;

const ADDRESSES_MAX = 64;
const AUTHORITY_FILE = "ca.pem";
const CONTEXT_FILE = "context.json";
const contextSchema = z.object({
  forwarded: z.literal(true).optional(),
  meshId: meshIdSchema,
  addresses: z.array(z.string().min(1)).min(1).max(ADDRESSES_MAX),
});

/**
 * Replaces a daemon's identity (`ca.pem`, `daemon.pem`, `daemon.key`) completely: after a crash all files are old or
 * all are new.
 */
export async function writeDaemonCredentials(folder: string, credentials: Credentials): Promise<void> {
  await replaceFiles(folder, credentialFiles("daemon", credentials));
}

/**
 * Reads a daemon's identity. `absent` means that the folder has none, so the daemon has not joined yet. A fault is one
 * line that names the file and the next step.
 */
export async function readDaemonCredentials(folder: string): Promise<DaemonCredentialsResult> {
  return readCredentials(folder, "daemon");
}

/** Replaces a client's context (`ca.pem`, `client.pem`, `client.key`, `context.json`) completely. */
export async function writeClientContext(folder: string, context: ClientContext): Promise<void> {
  const { meshId, addresses, forwarded } = context;
  await replaceFiles(folder, {
    ...credentialFiles("client", context.credentials),
    [CONTEXT_FILE]: `${JSON.stringify(contextSchema.parse({ meshId, addresses, forwarded }), null, 2)}\n`,
  });
}

/** Reads a client's context. The results are like those of `readDaemonCredentials`. */
export async function readClientContext(folder: string): Promise<ClientContextResult> {
  const found = await readCredentials(folder, "client");
  if (found.kind !== "found") return found;
  const path = join(folder, CONTEXT_FILE);
  const text = await ifExists(readFile(path, "utf8"));
  if (text === null) return storeFault(path, "it is missing", CLIENT_ADVICE);
  const parsed = contextSchema.safeParse(parseJson(text));
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    const where = issue?.path.join(".") || "its JSON";
    return storeFault(path, `${where}: ${issue?.message ?? "does not fit"}`, CLIENT_ADVICE);
  }
  if (parsed.data.meshId !== found.identity.meshId) {
    return storeFault(
      path,
      `it is for mesh ${parsed.data.meshId}, but client.pem is for ${found.identity.meshId}`,
      CLIENT_ADVICE,
    );
  }
  const { credentials, identity, notAfter } = found;
  return { kind: "found", context: { credentials, ...parsed.data }, identity, notAfter };
}

const CLIENT_ADVICE = "get new credentials from a node of the mesh";

function credentialFiles(role: Role, credentials: Credentials): Record<string, string> {
  return {
    [AUTHORITY_FILE]: credentials.authorityPem,
    [`${role}.pem`]: credentials.certificatePem,
    [`${role}.key`]: credentials.privateKeyPem,
  };
}

async function readCredentials(folder: string, role: Role): Promise<DaemonCredentialsResult> {
  await finishReplacement(folder);
  const advice =
    role === "client"
      ? CLIENT_ADVICE
      : `restore it, or join the mesh again. ${rejoinAdvice(dirname(folder))}`;
  const authorityPath = join(folder, AUTHORITY_FILE);
  const certificatePath = join(folder, `${role}.pem`);
  const keyPath = join(folder, `${role}.key`);
  const [authorityPem, certificatePem, privateKeyPem] = await Promise.all([
    ifExists(readFile(authorityPath, "utf8")),
    ifExists(readFile(certificatePath, "utf8")),
    ifExists(readFile(keyPath, "utf8")),
  ]);
  if (authorityPem === null && certificatePem === null && privateKeyPem === null) return { kind: "absent" };
  if (authorityPem === null) return storeFault(authorityPath, "it is missing", advice);
  if (certificatePem === null) return storeFault(certificatePath, "it is missing", advice);
  if (privateKeyPem === null) return storeFault(keyPath, "it is missing", advice);

  const authority = parseOrNull(() => new X509Certificate(authorityPem));
  if (authority === null) return storeFault(authorityPath, "it is not a certificate in PEM", advice);
  const leaf = parseOrNull(() => new X509Certificate(certificatePem));
  if (leaf === null) return storeFault(certificatePath, "it is not a certificate in PEM", advice);
  const key = parseOrNull(() => createPrivateKey(privateKeyPem));
  if (key === null) return storeFault(keyPath, "it is not a private key in PEM", advice);

  const mode = (await stat(keyPath)).mode & 0o777;
  if ((mode & 0o077) !== 0) {
    return storeFault(
      keyPath,
      `other users can read it (mode ${mode.toString(8)})`,
      `run: chmod 600 ${keyPath}`,
    );
  }
  if (!leaf.checkPrivateKey(key))
    return storeFault(keyPath, `it is not the key of ${certificatePath}`, advice);
  if (parseOrNull(() => leadsTo(certificatePem, certificatesIn(authorityPem))) !== true) {
    return storeFault(certificatePath, `it is not signed by the CA in ${authorityPath}`, advice);
  }
  const identity = identityOf(leaf);
  if (identity?.role !== role)
    return storeFault(certificatePath, `it is not the certificate of a ${role}`, advice);
  const credentials = { authorityPem, certificatePem, privateKeyPem };
  return { kind: "found", credentials, identity, notAfter: leaf.validToDate };
}

function parseOrNull<T>(parse: () => T): T | null {
  try {
    return parse();
  } catch {
    return null;
  }
}

function parseJson(text: string): unknown {
  return parseOrNull((): unknown => JSON.parse(text));
}

function storeFault(path: string, what: string, next: string): StoreFault {
  return { kind: "fault", message: `${path}: ${what}; ${next}` };
}
