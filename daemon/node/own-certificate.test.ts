import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { lifeOf } from "../../proto/renewal-due.ts";
import type { RenewalAnswer } from "../mesh/tls/ask-renewal.ts";
import { makeMesh, type TestMesh } from "../mesh/tls/listener.fixture.ts";
import {
  readDaemonCredentials,
  writeDaemonCredentials,
  type Credentials,
} from "../security/credentials-store.ts";
import { readIssued, renewed } from "../security/renewal.ts";
import { OwnCertificate } from "./own-certificate.ts";

const DAY = 86_400_000;
const start = Date.parse("2026-03-01T12:00:00Z");
let now: number;
let folder: string;
let mesh: TestMesh;
let first: Credentials;
let used: Credentials[];
let log: string[];
let answer: (certificatePem: string) => Promise<RenewalAnswer>;
let own: OwnCertificate;

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["performance", "setInterval", "clearInterval"] });
  now = start;
  folder = mkdtempSync(join(tmpdir(), "gm-own-"));
  mesh = await makeMesh("mesh");
  first = await mesh.issue("daemon", "one", { days: 365, now: new Date(now) });
  await writeDaemonCredentials(folder, first);
  [used, log] = [[], []];
  answer = renewedByMesh;
  own = new OwnCertificate({
    credentials: first,
    folder,
    renew: (certificatePem) => answer(certificatePem),
    onRenewed: (credentials) => used.push(credentials),
    now: () => now,
    log: (line) => log.push(line),
  });
});

afterEach(() => {
  own.stop();
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

async function renewedByMesh(certificatePem: string): Promise<RenewalAnswer> {
  const present = readIssued(mesh.authority.certificatePem, certificatePem);
  if (present === null) return { kind: "failed", reasons: ["unknown"] };
  return {
    kind: "renewed",
    certificatePem: await renewed(mesh.authority, present, new Date(now)),
    authorities: mesh.authority.certificatePem,
  };
}

async function after(days: number): Promise<void> {
  now += days * DAY;
  vi.advanceTimersByTime(10_000);
  await own.check();
}

describe("a daemon's own certificate", () => {
  it("is renewed again if a clock that was ahead has made it begin in the future", async () => {
    await after(251);
    await after(-31);
    expect(used.map(({ certificatePem }) => lifeOf(certificatePem).beginsAt <= now)).toEqual([false, true]);
  });

  it("is renewed after two thirds of its life, again and again, in memory and on disk", async () => {
    own.start();
    await after(243);
    expect(used).toEqual([]);
    await after(1);
    expect(used).toHaveLength(1);
    expect(own.credentials).toBe(used[0]);
    await after(300);
    expect(used).toHaveLength(2);
    expect(await readDaemonCredentials(folder)).toMatchObject({
      credentials: { certificatePem: used[1]?.certificatePem },
      notAfter: new Date(start + (544 + 365) * DAY),
    });
  });

  it("is asked for again after ten minutes, and at once when it has ended", async () => {
    let tries = 0;
    answer = () => Promise.resolve({ kind: "failed", reasons: [`try ${Math.min((tries += 1), 2)}`] });
    own.start();
    await after(250);
    await after(0);
    expect(tries).toBe(1);
    vi.advanceTimersByTime(600_000);
    await own.check();
    expect(tries).toBe(2);
    vi.advanceTimersByTime(600_000);
    await after(150);
    await after(0);
    expect(tries).toBeGreaterThanOrEqual(4);
    expect(log[0]).toContain(
      "certificate expires at 2027-03-01T12:00:00.000Z and has not been renewed yet: try 1",
    );
    expect(log.at(-1)).toContain("certificate expired at 2027-03-01T12:00:00.000Z");
    answer = renewedByMesh;
    await after(0);
    expect(used).toHaveLength(1);
  });

  it("stays as it is when the answer is the certificate of another key or name", async () => {
    for (const name of ["one", "two"]) {
      const { certificatePem } = await mesh.issue("daemon", name, { days: 365, now: new Date(now) });
      answer = () =>
        Promise.resolve({ kind: "renewed", certificatePem, authorities: mesh.authority.certificatePem });
      await after(250);
      vi.advanceTimersByTime(600_000);
    }
    expect(own.credentials).toBe(first);
    expect(log.at(-1)).toContain("not a certificate for this daemon");
  });
});
