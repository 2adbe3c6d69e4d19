/** As MAXSYMLINKS in Linux. */
const LINKS_MAX = 40;

/**
 * Follows the links of a path among listed files, as their node would. Null if the way leaves the listing, or is a circle.
 *
 * @param readLink gives the target of a link, and undefined for any other path
 */
export function followLinks(path: string, readLink: (path: string) => string | undefined): string | null {
  const [walked, ahead] = [[] as string[], path.split("/")];
  for (let name, links = 0; (name = ahead.shift()) !== undefined;) {
    if (name === "" || name === ".") continue;
    if (name === "..") {
      if (walked.pop() === undefined) return null;
      continue;
    }
    const target = readLink([...walked, name].join("/"));
    if (target === undefined) walked.push(name);
    else if (++links > LINKS_MAX || target.startsWith("/")) return null;
    else ahead.unshift(...target.split("/"));
  }
  return walked.join("/");
}
