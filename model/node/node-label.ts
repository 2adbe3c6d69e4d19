/** The most labels of one node. */
export const LABELS_MAX = 32;
const WORD = "[A-Za-z0-9][-.\\w]{0,63}";
/** Matches a key, and a value. */
export const LABEL_PATTERN = new RegExp(`^${WORD}$`);
export const LABEL_ALLOWED =
  'text of 1 to 64 letters, digits, "-", "_" and ".", the first a letter or a digit';
const LABEL = new RegExp(`^${WORD}=${WORD}$`);

/** Labels that say where a node stands, the nearest level first: nodes that share one have better links than others. */
export const LEVELS: readonly string[] = ["switch", "rack", "block", "zone"];

/**
 * The node's domain for each key of its labels; nodes that are together have equal ones. Racks `r1` of two zones are
 * two domains.
 */
export function domainsOf(labels: readonly string[]): ReadonlyMap<string, string> {
  const levels = labels.map((one) => LEVELS.indexOf(keyOf(one)));
  return new Map(
    labels.map((own, at) => {
      const level = levels[at] ?? -1;
      const around = labels.filter((_, other) => level >= 0 && (levels[other] ?? -1) > level);
      return [keyOf(own), [own, ...around].join(", ")];
    }),
  );
}

/** Whether these can be the labels of one node: `key=value`, each key once. */
export function areLabels(labels: readonly string[]): boolean {
  const keys = new Set(labels.map(keyOf));
  return labels.length <= LABELS_MAX && keys.size === labels.length && labels.every((one) => LABEL.test(one));
}

function keyOf(one: string): string {
  return one.slice(0, one.indexOf("="));
}
