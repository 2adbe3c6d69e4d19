import { covers, gpuPartOf } from "../../../model/job/gpu-part.ts";
import type { Score } from "../score.ts";

/** Takes a part of a GPU from one that is shared already, so that other GPUs stay whole. */
export const sharedGpu: Score = (a, b, { shape }) => {
  const part = gpuPartOf(shape);
  if (part === null) return 0;
  const [first = false, second = false] = [a, b].map(({ parts }) => parts.some((free) => covers(free, part)));
  return Number(second) - Number(first);
};
