import { z } from "zod";
import { name, text } from "../schema-words.ts";

/** The image that a name stood for on one node. A tag can move, so the name alone does not say. */
export const resolvedImage = z.object({
  /** As the job names it. */
  name: text,
  /** The engine's id, which may differ between CPU architectures. */
  id: name,
  /** The registry's digest, which covers all architectures; absent for an image that was built or loaded locally. */
  digest: name.exactOptional(),
  /** When it was built (Unix ms); 0 if it does not say. */
  createdAt: z.number(),
  /** The node has another image under this name. */
  overridesTag: z.literal(true).exactOptional(),
});

export type ResolvedImage = Readonly<z.infer<typeof resolvedImage>>;

export function isSameImage(a: ResolvedImage, b: ResolvedImage): boolean {
  return a.id === b.id || (a.digest !== undefined && a.digest === b.digest);
}

/** The containerd image store gives local builds a digest too, which is their id. There only the name can tell. */
export function isFromRegistry({ name: reference, id, digest }: ResolvedImage): boolean {
  const namesRegistry = /^[^/]*[.:][^/]*\//.test(reference);
  return digest !== undefined && (digest !== id || namesRegistry);
}

/** A name by which any node pulls this very image; undefined if no registry has it. */
export function toPinnedName(image: ResolvedImage): string | undefined {
  return isFromRegistry(image) ? `${image.name.replace(/@.*/, "")}@${image.digest}` : undefined;
}
