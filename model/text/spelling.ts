/** A name without its case, dashes and underscores: `--on-hang`, `on_hang` and `onHang` give the same. */
export function plainSpelling(name: string): string {
  return name.replaceAll(/[-_]/g, "").toLowerCase();
}

/**
 * The known name of which `found` is a slip of the hand: the same in another style, or one edit away. A word that begins with
 * another letter is another word, so `cpus` is no slip of `gpus`, nor `stop` of `top`.
 */
export function findMisspelt(found: string, known: readonly string[]): string | undefined {
  const typed = plainSpelling(found);
  const same = known.find((name) => plainSpelling(name) === typed);
  const near = known.filter((name) => isOneEditAway(typed, name));
  return same ?? near.find((name) => plainSpelling(name).length === typed.length) ?? near[0];
}

function isOneEditAway(typed: string, name: string): boolean {
  const meant = plainSpelling(name);
  if (Math.abs(typed.length - meant.length) > 1 || typed.length < 2) return false;
  let at = 0;
  while (at < meant.length && typed[at] === meant[at]) at++;
  const [left, wanted] = [typed.slice(at), meant.slice(at)];
  if (left === wanted.replace(/^(.)(.)/s, "$2$1")) return true;
  if (at === 0) return false;
  if (left.slice(1) === wanted || left === wanted.slice(1)) return true;
  return left.slice(1) === wanted.slice(1) && !beginsWord(name, at);
}

/** @param at an index into the plain spelling */
function beginsWord(name: string, at: number): boolean {
  const marked = name.replaceAll(/[-_]+[a-z]|[A-Z]/g, "^").replaceAll(/[-_]/g, "");
  return marked[at] === "^";
}
