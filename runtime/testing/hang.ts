/** A test waits this long for something that must happen. It only ends a hang, so no slow machine may come near it. */
export const HANG_MS = 60_000;
