import { isFromRegistry, type ResolvedImage } from "./resolved-image.ts";

/** `absentImage`: its registry does not have it. `imageAccess`: this node cannot find the registry or log in. `image`: it cannot work. */
export const IMAGE_BLAMES = ["image", "absentImage", "imageAccess"] as const;
export type ImageBlame = (typeof IMAGE_BLAMES)[number];

/** The setting of a job that has made an attempt fail. `export`: the bucket has denied the job at its start. */
export type Blame = ImageBlame | "export";

/** A refusal or an outcome. */
interface Failure {
  readonly reason: string;
  readonly blame?: Blame;
}

/**
 * Whether the job's choice of image is at fault, so that the node needs no repair.
 * @param pinned the job's image; if another node has pulled it, a failed lookup or login is this node's fault
 */
export function blamesImage({ blame }: Failure, pinned?: ResolvedImage): boolean {
  if (blame === "imageAccess") return pinned === undefined || !isFromRegistry(pinned);
  return blame === "image" || blame === "absentImage";
}
