import { z } from "zod";

/** The parts from which the schemas of documents are built. */
export const listEntriesMax = 10_000;
export const gangNodesMax = 10_000;
export const resultCopiesMax = 5;
const textLengthMax = 1_048_576;

export const text = z.string().max(textLengthMax);
export const count = z.int().min(0);
/** Slots come in eighths, so that their sums are exact. Parts exist from format 2 on. */
export const slotStep = 1 / 8;
export const slotCount = z.number().min(0).multipleOf(slotStep);
export const time = z.number().min(0);
export const name = z.string().min(1).max(256);
