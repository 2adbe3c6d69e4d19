import { isMarked, NO_SAVE_BYTES_MAX, type CheckpointRecord } from "./checkpoint.ts";

/** `small`: the directory was quiet, but may hold only settings. `forced`: it was still changing, and may hold half a save. */
export const SAVE_KINDS = ["finished", "small", "forced"] as const;
export type SaveKind = (typeof SAVE_KINDS)[number];

/** The newest may hold half a save, all of its holders may be lost, or a reader may still fetch the one before. */
export const NEWEST_KEPT = 2;

export function classifySave(step: CheckpointRecord): SaveKind {
  const { snapshot, savedBytes = Infinity } = step;
  if (snapshot?.kind === "forced") return "forced";
  return isMarked(step) || savedBytes >= NO_SAVE_BYTES_MAX ? "finished" : "small";
}

/**
 * Picks the copy from which a job resumes, and the copies that must not be deleted. It serves nodes and buckets.
 *
 * @param copies the oldest first
 * @param place a job that fails on half a save goes back by itself on `nodes`, so it tries the newest there
 */
export function pickSaves<Copy>(
  copies: readonly Copy[],
  kindOf: (copy: Copy) => SaveKind,
  place: "nodes" | "bucket",
): { readonly resume: Copy | undefined; readonly kept: readonly Copy[] } {
  const lastQuiet = copies.findLast((copy) => kindOf(copy) !== "forced");
  const lastFinished = copies.findLast((copy) => kindOf(copy) === "finished");
  const kept = new Set([lastFinished, lastQuiet, ...copies.slice(-NEWEST_KEPT)]);
  const resume = place === "bucket" ? (lastFinished ?? copies.at(-1)) : copies.at(-1);
  return { resume, kept: copies.filter((copy) => kept.has(copy)) };
}
