import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { portIdentity } from "./port-identity.ts";

const now = Date.parse("2026-03-01T12:00:00Z");
const DAY_MS = 86_400_000;
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gm-port-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("makes a new certificate for the same key, in time and for a new address", async () => {
  const first = await portIdentity(folder, "10.0.0.4", now);
  expect(await portIdentity(folder, "10.0.0.4", now + 300 * DAY_MS)).toEqual(first);
  for (const [host, at] of [
    ["10.0.0.4", now + 340 * DAY_MS],
    ["gpu-1.example", now],
    ["fd00::1", now],
  ] as const) {
    const next = await portIdentity(folder, host, at);
    expect(next.certificatePem).not.toBe(first.certificatePem);
    expect(next.pin).toBe(first.pin);
    const certificate = new X509Certificate(next.certificatePem);
    expect(certificate.checkHost(host) ?? certificate.checkIP(host)).toBe(host);
    expect(certificate.validToDate.getTime()).toBe(at + 365 * DAY_MS);
  }
  expect(statSync(join(folder, "port.key")).mode & 0o777).toBe(0o600);
});

it("says what to do about a damaged key", async () => {
  writeFileSync(join(folder, "port.key"), "");
  await expect(portIdentity(folder, "10.0.0.4", now)).rejects.toThrow(/port\.key is damaged.*`rm /);
});
