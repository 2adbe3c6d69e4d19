/** A Unix account under which the jobs of a user or API token run. */
export type Account = MeshAccount | NodeAccount;

/** An account that the mesh has made. It is in no user database of the nodes. */
interface MeshAccount {
  readonly kind: "mesh";
  readonly name: string;
  /** Also the id of its only group. */
  readonly uid: number;
}

/** An account that the nodes have. */
export interface NodeAccount {
  readonly kind: "node";
  readonly name: string;
  /** An owner has agreed that it may be a system account. */
  readonly system?: true;
}

/**
 * Above the ranges of useradd, of systemd's containers (its UIDS-GIDS.md) and of SSSD (`ldap_idmap_range_max`), and below
 * 2^31, which some programs read as negative.
 */
const UID_FIRST = 2_001_000_000;
const UID_END = 2_147_000_000;
const TICK_MS = 10_000;
/** About 44 years. The uids above are left for counting on. */
const TICKS_MAX = 140_000_000;

/**
 * Files outlive the mesh's state, on nodes and on shared disks. So uids follow the clock, and a mesh that was restored
 * or made anew does not count through the uids that it has forgotten.
 */
export function nextUid(newest: number | undefined, at: number): number {
  return Math.max((newest ?? 0) + 1, UID_FIRST + (Math.floor(at / TICK_MS) % TICKS_MAX));
}

export function isMeshUid(uid: number): boolean {
  return uid >= UID_FIRST && uid < UID_END;
}

/** The account as daemons name it: `NAME:UID` for one of the mesh. No name in passwd(5) has a colon. */
export function formatAccount(account: Account): string {
  return account.kind === "mesh" ? `${account.name}:${account.uid}` : account.name;
}

/** Reads the text of `formatAccount`. */
export function parseAccount(text: string): Account {
  return parseMeshAccount(text) ?? { kind: "node", name: text };
}

/** Undefined for the name of a node's account. */
export function parseMeshAccount(text: string): MeshAccount | undefined {
  const [, name, uid] = /^([\w-]+):(\d+)$/.exec(text) ?? [];
  return name !== undefined && isMeshUid(Number(uid)) ? { kind: "mesh", name, uid: Number(uid) } : undefined;
}
