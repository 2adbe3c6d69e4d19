/** The message of a thrown value, without the name of its class. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether a thrown value has one of these codes: Node's, such as `ENOENT`, or a numeric status. */
export function hasErrorCode(error: unknown, ...codes: readonly (string | number)[]): boolean {
  return error instanceof Error && "code" in error && codes.some((code) => error.code === code);
}
