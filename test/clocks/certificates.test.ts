// Needs: gcc
import { spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { MovedClock } from "./clock.ts";

const DAY_MS = 86_400_000;
let dir: string;
let clock: MovedClock;
let mesh: TestMesh;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "gm-clock-"));
  clock = new MovedClock(dir);
  mesh = await TestMesh.start({ daemons: 4, slots: 2, environment: () => clock.environment });
});

afterEach(async () => {
  await mesh.stop();
  rmSync(dir, { recursive: true, force: true });
});

/** How many days after the real time the certificate in this file ends. */
function endOf(path: string): number {
  return Math.round((new X509Certificate(readFileSync(path)).validToDate.getTime() - Date.now()) / DAY_MS);
}

function endOfDaemon({ folder }: TestDaemon): number {
  return endOf(join(folder, "identity", "daemon.pem"));
}

/** Runs a command as a user whose clock is that of the mesh. */
async function gpumesh(
  ...words: readonly string[]
): Promise<{ readonly code: number | null; readonly output: string }> {
  const child = spawn(process.execPath, [cliProgram, ...words, "--context", mesh.contextDir], {
    env: { ...process.env, ...clock.environment },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const ended = new Promise<number | null>((done) => child.once("close", done));
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
  return { code: await ended, output: stdout + stderr };
}

it("lives through two years with a running job, and no command of a user fails", async () => {
  const toolkit = { customToolkitSettings: { commandLine: "exec sleep 86400" } };
  const job = await mesh.submit({ name: "long", nodeCount: 4, ...toolkit });
  await mesh.inState(job, "running");
  const failed: string[] = [];
  for (const day of [250, 500, 750]) {
    clock.set(day);
    // Commands go on while the daemons renew their certificates.
    do {
      const { code, output } = await gpumesh("job", "show", String(job));
      if (code !== 0) failed.push(`day ${day}: ${output}`);
    } while (!mesh.daemons.every((daemon) => endOfDaemon(daemon) === day + 365) && failed.length === 0);
    expect(failed).toEqual([]);
    expect(endOf(join(mesh.contextDir, "client.pem"))).toBe(day + 365);
  }
  const { code, output } = await gpumesh("job", "show", String(job), "--output", "json");
  expect([code, output]).toEqual([0, expect.stringContaining('"running"') as string]);
  expect((JSON.parse(output) as { readonly attempts: unknown[] }).attempts).toHaveLength(1);
});

it("takes a machine back that was off for 400 days, and comes back when all were", async () => {
  const [first, , , last] = mesh.daemons;
  if (first === undefined || last === undefined) throw new Error("four daemons were asked for");
  await last.stop();
  clock.set(250);
  await mesh.until(
    () => mesh.daemons.every((each) => each === last || endOfDaemon(each) === 615),
    "new certificates",
  );
  clock.set(400);
  expect(endOfDaemon(last)).toBe(365);
  await last.start();
  await mesh.until(() => endOfDaemon(last) === 765, "the machine that was off to get a certificate");
  expect(last.log()).toContain("this daemon has a new certificate");

  for (const daemon of mesh.daemons) await daemon.stop();
  clock.set(1_200);
  await Promise.all(mesh.daemons.map((daemon) => daemon.start()));
  await mesh.until(
    () => mesh.daemons.every((daemon) => endOfDaemon(daemon) === 1_565),
    "the mesh to come back",
  );
});
