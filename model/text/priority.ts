import { PRIORITIES, PRIORITY_POINTS_MAX, type Priority } from "../job/job.ts";

export const PRIORITY_ALLOWED = `${PRIORITIES.join(", ")}, or a whole number from -${PRIORITY_POINTS_MAX} to ${PRIORITY_POINTS_MAX}`;

/** Null for a text that is no priority. */
export function parsePriority(text: string): Priority | null {
  if (/^[-+]?\d+$/.test(text) && Math.abs(Number(text)) <= PRIORITY_POINTS_MAX) return Number(text);
  return PRIORITIES.find((name) => name === text.toLowerCase()) ?? null;
}
