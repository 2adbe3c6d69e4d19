import { z } from "zod";

/** The parts from which the schemas of documents are built. */
export const LIST_ENTRIES_MAX = 10_000;
export const GANG_NODES_MAX = 10_000;
export const RESULT_COPIES_MAX = 5;
const TEXT_LENGTH_MAX = 1_048_576;

export const text = z.string().max(TEXT_LENGTH_MAX);
export const count = z.int().min(0);
/** Slots come in eighths, so that their sums are exact. */
export const SLOT_STEP = 1 / 8;
export const slotCount = z.number().min(0).multipleOf(SLOT_STEP);
export const time = z.number().min(0);
export const name = z.string().min(1).max(256);
