import type { KeptSecret } from "./secret.ts";

/** A value that was replaced or removed. No job gets it, but the output of earlier jobs may have it. */
export type FormerSecret = Pick<KeptSecret, "name" | "sealed" | "setAt">;

export interface StoredSecrets {
  /** Sorted by name; absent before the first one. */
  readonly secrets?: readonly KeptSecret[];
  /** In the order in which they went; absent for none. */
  readonly formerSecrets?: readonly FormerSecret[];
}

/** They are all in the mesh's record. Beyond this many characters the oldest go. */
export const FORMER_LENGTH_MAX = 262_144;

/** The fields of a mesh that has these secrets from now on. */
export function replaceSecrets(before: StoredSecrets, secrets: readonly KeptSecret[]): StoredSecrets {
  const staying = new Set(secrets);
  const gone = (before.secrets ?? []).filter((secret) => !staying.has(secret));
  if (gone.length === 0) return { secrets };
  const all = [
    ...(before.formerSecrets ?? []),
    ...gone.map(({ name, sealed, setAt }) => ({ name, sealed, setAt })),
  ];
  let length = 0;
  const tooOld = all.findLastIndex(
    ({ name, sealed }) => (length += name.length + sealed.length) > FORMER_LENGTH_MAX,
  );
  return { secrets, formerSecrets: all.slice(tooOld + 1) };
}

/** The sealed values that a secret has had between two times (Unix ms); null if the first is no longer known. */
export function listVersions(
  { secrets = [], formerSecrets = [] }: StoredSecrets,
  name: string,
  from: number,
  to: number,
): readonly string[] | null {
  const versions = [...formerSecrets, ...secrets].filter((one) => one.name === name && one.setAt <= to);
  const first = versions.findLastIndex(({ setAt }) => setAt <= from);
  return first < 0 ? null : versions.slice(first).map(({ sealed }) => sealed);
}
