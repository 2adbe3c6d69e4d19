import { PassThrough } from "node:stream";
import { afterEach, expect, it, vi } from "vitest";
import type { Cli } from "../../../../cli.ts";
import type { Mesh } from "../../../../client/client.ts";
import { storeFolder } from "./store-tar.ts";

afterEach(() => vi.useRealTimers());

it.each([0, 11])("counts the %i bytes of the files, and not tar's headers", async (size) => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const stderr = new PassThrough();
  const cli: Cli = {
    stdin: stderr,
    stdout: stderr,
    stderr,
    cwd: "/",
    environment: {},
    onInterrupt: () => () => undefined,
  };
  const putContent: Mesh["putContent"] = async (_, onProgress) => {
    vi.advanceTimersByTime(60_000);
    onProgress?.({ bytes: 2_048, sentBytes: 2_048 });
    return { id: "a", bytes: 2_048, nodes: [] };
  };
  const files = [{ type: "file", path: "a", size, mode: 0o644 }] as const;
  const stored = await storeFolder(cli, { putContent, nodes: async () => [] }, "/p", {
    files,
    bytes: size,
    warnings: new Set(),
  });
  expect(String(stderr.read())).toContain(` ${size} bytes of ${size} bytes`);
  expect(stored).toMatchObject({ amount: `1 file, ${size} bytes`, sent: `sent ${size} bytes` });
});
