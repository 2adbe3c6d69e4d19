import { afterAll, vi } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";

/** Loaded before each test file. By default, vitest stops waiting after one second. */
const { waitFor, waitUntil } = vi;
vi.waitFor = (callback, options) => waitFor(callback, withTimeout(options));
vi.waitUntil = (callback, options) => waitUntil(callback, withTimeout(options));
// The next file may run in the same process.
afterAll(() => void Object.assign(vi, { waitFor, waitUntil }));

function withTimeout(options: number | object | undefined): number | object {
  return typeof options === "number" ? options : { timeout: HANG_MS, ...options };
}
