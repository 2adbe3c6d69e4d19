import { afterAll, vi } from "vitest";

/**
 * Loaded before each test file. By default, vitest stops waiting after one second. A busy machine may need longer for
 * something that usually takes no time.
 */
const TIMEOUT = 15_000;
const { waitFor } = vi;
vi.waitFor = (callback, options) =>
  waitFor(callback, typeof options === "number" ? options : { timeout: TIMEOUT, ...options });
// The next file may run in the same process.
afterAll(() => void (vi.waitFor = waitFor));
