import { z } from "zod";

/** Something that a check of a machine or of the mesh has found, for users. */
export const findingSchema = z.object({
  /** An error stops work, a warning may soon, and a note tells what else the machine could do. */
  grade: z.enum(["error", "warning", "note"]),
  what: z.string(),
  /** Why it matters, after `so`. */
  why: z.string(),
  /** What to do, with the command to type if there is one. */
  cure: z.string(),
});

export type Finding = z.infer<typeof findingSchema>;

/** `The disk is full, so jobs could not write there. What to do: remove files there` */
export function inOneLine({ what, why, cure }: Finding): string {
  return `${what.charAt(0).toUpperCase()}${what.slice(1)}, so ${why}. What to do: ${cure}`;
}
