/** An image's name without tag and digest, in the short form of the engine's `RepoDigests`. */
export function repositoryOf(image: string): string {
  return image
    .replace(/@.*/, "")
    .replace(/:[^/]*$/, "")
    .replace(/^(?:index\.)?docker\.io\//, "")
    .replace(/^library\/(?=[^/]+$)/, "");
}

/** The digest under which the repository of `reference` has an image; undefined if the image came from elsewhere. */
export function findDigest(reference: string, repoDigests: readonly string[]): string | undefined {
  const own = repoDigests.find((entry) => repositoryOf(entry) === repositoryOf(reference));
  return reference.split("@")[1] ?? own?.split("@")[1];
}

/**
 * Why no image can have this name; null leaves the verdict to the engine. dockerode puts a name unescaped into a request's path
 * (lib/image.js), so the engine would never see these names as they are.
 */
export function findNameFault(image: string): string | null {
  const [character] = /[^\w./:@+[\]-]/u.exec(image) ?? [];
  if (character !== undefined) return `it contains ${JSON.stringify(character)}`;
  const isPath = image.split("/").some((segment) => /^\.*$/.test(segment));
  return isPath ? "it is a path or a URL" : null;
}
