import { isFromRegistry, type ResolvedImage } from "./resolved-image.ts";

/** `absentImage`: its registry does not have it. `imageAccess`: this node cannot find the registry or log in. `image`: it cannot work. */
export const IMAGE_BLAMES = ["image", "absentImage", "imageAccess"] as const;
export type ImageBlame = (typeof IMAGE_BLAMES)[number];

/** The setting of a job that has made an attempt fail. `export`: the bucket has denied the job at its start. */
export type Blame = ImageBlame | "export";

/** A refusal, an outcome, or the state of a failed job. */
interface Failure {
  readonly reason: string;
  readonly blame?: Blame;
}

export function findBlame({ blame, reason }: Failure): Blame | undefined {
  return blame ?? readLegacyBlame(reason);
}

/**
 * Whether the job's choice of image is at fault, so that the node needs no repair.
 * @param pinned the job's image; if another node has pulled it, a failed lookup or login is this node's fault
 */
export function blamesImage(failure: Failure, pinned?: ResolvedImage): boolean {
  const blame = findBlame(failure);
  if (blame === "imageAccess") return pinned === undefined || !isFromRegistry(pinned);
  return blame === "image" || blame === "absentImage";
}

/** Records before format 7 have only the message, in the words of those releases. These patterns never change. */
function readLegacyBlame(reason: string): Blame | undefined {
  if (reason.startsWith("its export was denied")) return "export";
  const ofImage =
    /\bimage .+ (?:was not found|has an invalid name|cannot be pulled (?:without|with the job's) credentials)|the container's image must have|the image's entry point/;
  const ofAccess = /check the name of its registry|(?:without|with this node's) credentials/;
  if (!ofImage.test(reason)) return undefined;
  return ofAccess.test(reason) ? "imageAccess" : "image";
}
