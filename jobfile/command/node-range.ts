export const NODE_RANGE_PATTERN = /^(?:(\d{1,9}):)?(\d{1,9})$/;
export const NODE_RANGE_ALLOWED = "a whole number, or a range such as 2:4";

/** `4` or `2:4` as properties of a job file; null for any other text. */
export function parseNodeRange(
  text: string,
): { readonly nodeCount: number; readonly minNodeCount?: number } | null {
  const [, fewest, most] = NODE_RANGE_PATTERN.exec(text) ?? [];
  if (most === undefined) return null;
  return { nodeCount: Number(most), ...(fewest === undefined ? {} : { minNodeCount: Number(fewest) }) };
}
