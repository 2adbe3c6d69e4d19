import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { liveProcess } from "../processes/processes.ts";
import { startProgram } from "./fork-server.ts";

const env = { PATH: "/usr/bin:/bin" };
const sh = (script: string, input?: string) => startProgram({ argv: ["/bin/sh", "-c", script], env, input });
const untilGone = (pid: number) => vi.waitUntil(() => liveProcess(pid) === undefined, HANG_MS);

async function readPid({ stdout }: ReturnType<typeof sh>): Promise<number> {
  return Number(String((await stdout.iterator({ destroyOnReturn: false }).next()).value));
}

it("passes on input, output of any length, and the end", async () => {
  const input = "é\u2028\r\n\0".repeat(200_000);
  const program = sh(String.raw`cat; printf '\377'; echo no >&2; exit 3`, input);
  const output = await buffer(program.stdout);
  expect(output.equals(Buffer.concat([Buffer.from(input), Buffer.of(255)]))).toBe(true);
  expect(await program.ended).toEqual({ code: 3, signal: null, stderr: "no\n" });
});

it("starts all programs from one other process, with no signal ignored", async () => {
  const [one, other] = await Promise.all([readPid(sh("echo $PPID")), readPid(sh("echo $PPID"))]);
  expect(one).toBe(other);
  expect(one).not.toBe(process.pid);
  expect(await text(sh("grep SigIgn /proc/$$/status").stdout)).toMatch(/^SigIgn:\s0+$/m);
});

it("says why a program cannot start", async () => {
  await expect(startProgram({ argv: ["/no/program"], env }).ended).rejects.toThrow("ENOENT");
  await expect(startProgram({ argv: ["/bin/sh", "\0"], env }).ended).rejects.toThrow("null bytes");
});

it("serves others while nobody reads a program's output, and kills that program", async () => {
  const flood = sh("echo $$; exec yes ''");
  const pid = await readPid(flood);
  expect(await text(sh("echo next").stdout)).toBe("next\n");
  flood.kill("SIGKILL", new Error("enough"));
  await expect(flood.ended).rejects.toThrow("enough");
  await untilGone(pid);
});

it("outlives SIGTERM; after SIGKILL it fails those who wait, and starts anew", async () => {
  const waiting = sh("echo $PPID; while echo; do sleep 0.05; done");
  const server = await readPid(waiting);
  process.kill(server, "SIGTERM");
  expect(await readPid(sh("echo $PPID"))).toBe(server);
  process.kill(server, "SIGKILL");
  await expect(waiting.ended).rejects.toThrow("the fork server has died");
  expect(await text(sh("echo again").stdout)).toBe("again\n");
});

it("ends with its parent, passes on none of its files, and leaves a detached program running", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = `cd ${folder}; while [ -e /proc/$PPID/fd/0 ]; do sleep 0.05; done; cat <&3 >draft; mv draft kept`;
  const parent = `import { startProgram } from ${JSON.stringify(join(import.meta.dirname, "fork-server.ts"))};
    startProgram(${JSON.stringify({ argv: ["/bin/sh", "-c", script], env, detached: { folder, text: "three" } })});
    startProgram({ argv: ["/bin/sh", "-c", "echo $PPID; ls /proc/$$/fd; :"], env: {} }).stdout.pipe(process.stdout);`;
  const words = [
    "--norc",
    "-c",
    'exec "$@" 57<&0',
    "sh",
    process.execPath,
    "--input-type=module",
    "-e",
    parent,
  ];
  const [server, ...files] = execFileSync("bash", words, { encoding: "utf8" }).trim().split("\n");
  expect(files).toEqual(["0", "1", "2"]);
  await untilGone(Number(server));
  await vi.waitUntil(() => existsSync(join(folder, "kept")), HANG_MS);
  expect(readFileSync(join(folder, "kept"), "utf8")).toBe("three");
});

it("ends the scripts of a server that has died", async () => {
  const script = sh("echo $$ $PPID; exec sleep 600");
  const [line] = await once(script.stdout, "data");
  const [pid = 0, server = 0] = String(line).split(" ").map(Number);
  expect(server).toBeGreaterThan(1);
  process.kill(server, "SIGKILL");
  await expect(script.ended).rejects.toThrow("the fork server has died");
  await untilGone(pid);
});
