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
