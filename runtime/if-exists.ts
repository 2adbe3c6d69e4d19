import { hasErrorCode } from "./errors.ts";

/** The result of a file operation, or null if its path does not exist. Every other error is thrown. */
export async function ifExists<T>(operation: Promise<T>): Promise<T | null> {
  return operation.catch(nullIfMissing);
}

/** The blocking form of `ifExists`. */
export function ifExistsSync<T>(operation: () => T): T | null {
  try {
    return operation();
  } catch (error) {
    return nullIfMissing(error);
  }
}

function nullIfMissing(error: unknown): null {
  if (hasErrorCode(error, "ENOENT")) return null;
  throw error;
}
