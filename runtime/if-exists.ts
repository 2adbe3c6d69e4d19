import { hasErrorCode } from "./errors.ts";

/** The result of a file operation, or null if its path does not exist. Every other error is thrown. */
export async function ifExists<T>(operation: Promise<T>): Promise<T | null> {
  try {
    return await operation;
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return null;
    throw error;
  }
}
