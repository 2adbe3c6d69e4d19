import type { X509Certificate } from "node:crypto";
import { lstat, mkdtemp, readFile, rmdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { getSystemErrorMessage } from "node:util";
import { certificatesIn } from "../../runtime/certificate-chain.ts";
import { ifExists } from "../../runtime/if-exists.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { spkiDigestOf } from "../security/ca.ts";
import type { Directory } from "../mesh/members/directory.ts";
import { readClientContext } from "../security/credentials-store.ts";
import { SetupError } from "./data-folder.ts";

/** The most daemons that a new client context names. */
const ADDRESSES_MAX = 16;

/**
 * Whether the credentials of a mesh should be written to the folder. False if it already has valid credentials of this
 * mesh. Throws a SetupError if it has those of another mesh.
 *
 * @param digest the digest of the key of the mesh's authority; null for a mesh that does not exist yet
 * @param authorityPem that authority, if it is at hand: credentials of its retired predecessors are then replaced
 */
export async function wantsContext(
  folder: string,
  digest: string | null,
  authorityPem = "",
): Promise<boolean> {
  const found = await readClientContext(folder);
  const trusted = await authoritiesIn(folder);
  if (trusted.length === 0) return true;
  if (trusted.some((authority) => spkiDigestOf(authority) === digest))
    return found.kind !== "found" || found.notAfter.getTime() <= Date.now();
  // All authorities of a mesh have one name, which contains its id.
  if (certificatesIn(authorityPem)[0]?.subject === trusted[0]?.subject) return true;
  const path = resolve(folder);
  const mesh = found.kind === "found" ? `mesh ${found.identity.meshId}` : "another mesh";
  throw new SetupError(
    `${path} holds the credentials of ${mesh}, so nothing was changed. To keep them, give another folder with ` +
      `--context-dir (--data for a development mesh). If that mesh no longer exists: mv ${shellWord(path)} ${shellWord(`${path}.old`)}`,
  );
}

/** Throws a SetupError if credentials could not be written to the folder. Call it before a token or a name is spent. */
export async function mustBeWritable(folder: string): Promise<void> {
  const path = resolve(folder);
  let nearest = path;
  while ((await lstat(nearest).catch(() => null)) === null) nearest = dirname(nearest);
  const refusal = (why: string): SetupError =>
    new SetupError(
      `cannot write credentials to ${path}: ${why}. Nothing was changed; give another folder with --context-dir or GPUMESH_CONTEXT`,
    );
  try {
    await rmdir(await mkdtemp(join(nearest, ".gpumesh-")));
  } catch (error) {
    const { errno, message } = error as NodeJS.ErrnoException;
    throw refusal(`${nearest}: ${errno === undefined ? message : getSystemErrorMessage(errno)}`);
  }
  // Only its owner can make the folder private.
  if (nearest === path && ![0, (await stat(path)).uid].includes(process.geteuid?.() ?? 0))
    throw refusal("it belongs to another user");
}

/** The addresses for a new context: these, then those of the mesh's daemons. A client needs only one of them. */
export function contextAddresses(first: readonly string[], directory: Directory | null): readonly string[] {
  const known = (directory?.members() ?? []).map((member) => member.address);
  return [...new Set([...first, ...known])].filter((address) => address !== "").slice(0, ADDRESSES_MAX);
}

async function authoritiesIn(folder: string): Promise<readonly X509Certificate[]> {
  const pem = await ifExists(readFile(join(folder, "ca.pem"), "utf8"));
  try {
    return certificatesIn(pem ?? "");
  } catch {
    return [];
  }
}
