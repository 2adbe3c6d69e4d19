import { X509Certificate } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { spkiDigestOf } from "../../security/ca.ts";
import { readDaemonCredentials } from "../../security/credentials-store.ts";
import { parseJoinToken } from "../../security/join-token.ts";
import { RefusedError } from "../ask-mesh.ts";
import type { DataFolder, NodeSettings } from "../data-folder.ts";
import { SetupError } from "../data-folder.ts";
import { checkAddress } from "../free-address.ts";
import { initMesh } from "../init.ts";
import { joinMesh } from "../join.ts";
import { listenAddress } from "../listen-address.ts";
import { daemonOf } from "../lock.ts";
import { newCredentials } from "../new-credentials.ts";
import { awaitWelcome } from "../start.ts";
import { bringUp, type BringUpOptions, type BroughtUp } from "./bring-up.ts";
import {
  checkContext,
  handOverContext,
  hasDamagedContext,
  pendingContext,
  type ContextOwner,
} from "./context-owner.ts";

export interface NodeSetUp extends BringUpOptions {
  readonly config: NodeSettings;
  /** The mesh to join; null to make one. */
  readonly token: string | null;
  readonly owner: ContextOwner;
  /** Whether the owner gets credentials when the machine joins. The bootstrap node always gets them. */
  readonly givesCredentials: boolean;
}

/**
 * Makes this machine a node with a service, and resolves once a leader has accepted it. A second call continues an interrupted
 * one, and only repairs a machine that is set up.
 */
export async function setUpNode(options: NodeSetUp): Promise<BroughtUp> {
  const { installation, folder, config, owner } = options;
  const isNew = !existsSync(folder.path);
  if (daemonOf(folder) === null) await checkAddress(listenAddress(config), "nothing was set up");
  try {
    await makeIdentity(options);
  } catch (error) {
    // The mesh may have admitted a node whose answer got lost. Only what is in the folder proves who it is.
    const mayBeNode = options.token !== null && !(error instanceof RefusedError);
    if (isNew && !(mayBeNode && folder.readJoinAttempt() !== null))
      rmSync(folder.path, { recursive: true, force: true });
    throw error;
  }
  const done = await bringUp(options);
  installation.writeNode({ data: folder.path, contextDir: owner.contextDir });
  await handOverContext(folder, owner);
  await untilWelcomed(options);
  await repairContext(options);
  return done;
}

/** Replaces damaged credentials, under the name that `init` or `join` gave them. */
async function repairContext({ folder, config, token, owner, givesCredentials }: NodeSetUp): Promise<void> {
  if (token !== null && !givesCredentials) return;
  const otherwise = token === null ? "admin" : config.name;
  if (await hasDamagedContext(owner)) await newCredentials(folder, owner, { user: null, otherwise });
}

async function makeIdentity({ folder, config, token, owner, givesCredentials }: NodeSetUp): Promise<void> {
  const contextDir = pendingContext(folder);
  if (token === null) {
    await checkContext(owner, await authorityOf(folder));
    await initMesh({ folder, contextDir, now: () => Date.now(), ...config });
  } else {
    const parsed = parseJoinToken(token);
    if (parsed.kind === "fault") throw new SetupError(parsed.message);
    if (givesCredentials) await checkContext(owner, parsed.token.digest);
    await joinMesh({ folder, token, contextDir: givesCredentials ? contextDir : null, ...config });
  }
}

/** The digest of the key of the mesh's authority; null if the folder belongs to no mesh yet. */
async function authorityOf(folder: DataFolder): Promise<string | null> {
  const found = await readDaemonCredentials(folder.identity);
  return found.kind === "found" ? spkiDigestOf(new X509Certificate(found.credentials.authorityPem)) : null;
}

async function untilWelcomed({ folder, service }: NodeSetUp): Promise<void> {
  if (await awaitWelcome(folder, () => service.endOfLog())) return;
  throw new SetupError(
    "the daemon is running, but no leader has accepted it yet. Check that more than half of the voters are up and can reach " +
      `this machine. For details, see gpumesh status and the daemon's log: ${service.logCommand}`,
  );
}
