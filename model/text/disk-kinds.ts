const KINDS_NAMED_MAX = 4;

/** The largest kinds of files in a share of a disk, such as `results 300 MB, logs 40.0 MB`. */
export function describeKinds(
  kinds: readonly { readonly name: string; readonly bytes: number }[],
  formatBytes: (bytes: number) => string,
): string {
  const named = kinds.slice(0, KINDS_NAMED_MAX).map(({ name, bytes }) => `${name} ${formatBytes(bytes)}`);
  return [...named, ...(kinds.length > named.length ? ["..."] : [])].join(", ");
}
