import { z } from "zod";
import { name, text } from "../schema-words.ts";

/** The image that a name stood for on one node. A tag can move, so the name alone does not say. Format 6. */
export const resolvedImage = z.object({
  /** As the job names it. */
  name: text,
  /** The engine's id, which may differ between CPU architectures. */
  id: name,
  /** The registry's digest, which covers all architectures; absent for an image that was built or loaded locally. */
  digest: name.exactOptional(),
  /** When it was built (Unix ms); 0 if it does not say. */
  createdAt: z.number(),
});

export type ResolvedImage = Readonly<z.infer<typeof resolvedImage>>;

export function isSameImage(a: ResolvedImage, b: ResolvedImage): boolean {
  return a.id === b.id || (a.digest !== undefined && a.digest === b.digest);
}

/** Whether the reason for a refused preparation is the job's choice of image, so that the node needs no repair. */
export function blamesImage(reason: string): boolean {
  return /\bimage .+ (?:was not found|has an invalid name|cannot be pulled (?:without|with the job's) credentials)|the container's image must have|the image's entry point/.test(
    reason,
  );
}
