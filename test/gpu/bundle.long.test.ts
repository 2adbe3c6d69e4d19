// Needs: root, network namespaces, nvidia, gcc
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { GpuHost } from "../nvidia/gpu-host.ts";
import { writeBundleFolder } from "./bundle-folder.ts";
import type { PartReport } from "./bundled/report.ts";

const SUDO = { SUDO_USER: "nobody", SUDO_UID: "65534", SUDO_GID: "65534" };

let folder = "";
beforeAll(() => {
  folder = mkdtempSync("/var/tmp/gm-bundle-");
  chmodSync(folder, 0o755);
  writeBundleFolder(join(folder, "bundle"));
}, 600_000);
afterAll(() => rmSync(folder, { recursive: true }));

it("the bundle for a real GPU runs under sudo, names what fails or is skipped, and uninstalls", async () => {
  const { run, ended, expectNothingLeft } = await startBundle();
  const output = await ended;
  expect(run.exitCode, output).toBe(1);

  const report = readFileSync(join(folder, "report.json"), "utf8");
  const notPassed = (JSON.parse(report) as { parts: PartReport[] }).parts.flatMap(({ name, checks }) =>
    checks
      .filter(({ result }) => result !== "passed")
      .map(({ result, seen }) => `${name} ${result}: ${seen}`),
  );
  expect(notPassed, output).toEqual([
    // The stand-in computes nothing.
    expect.stringMatching(/^first-day failed: .*0 of 1 computed correctly/s),
    "first-day skipped: Python lacks jax",
    "first-day skipped: Python lacks jax",
    "fine-tuning skipped: Python lacks transformers accelerate",
    expect.stringMatching(/^suspension skipped: driver 550\S+ is older than 580$/),
    expect.stringMatching(/^suspended-job skipped: driver 550\S+ is older than 580$/),
  ]);
  expect(report).not.toContain("gpumesh1/");
  expectNothingLeft();
});

it("Ctrl-C ends its jobs, begins no further part, and uninstalls", async () => {
  const { host, run, ended, expectNothingLeft } = await startBundle("mistakes", "cost");
  await expect.poll(() => host.run(LIST_PROCESSES), { timeout: 300_000, interval: 200 }).not.toBe("");
  process.kill(-run.pid!, "SIGINT");
  const output = await ended;
  expect(run.exitCode, output).toBe(2);
  expect(output).not.toMatch(/^cost$/m);
  expectNothingLeft();
});

const LIST_PROCESSES = "nvidia-smi --query-compute-apps=pid --format=csv,noheader";

/** Starts these parts on a new host with the stand-in. `ended` has the output. */
async function startBundle(...parts: readonly string[]) {
  const host = await GpuHost.start({ gpus: 1 });
  onTestFinished(() => host.stop());
  host.run(`ip link set lo up
    cp '${import.meta.dirname}'/stand-in/* /usr/local/bin; ln -s python3 /usr/local/bin/torchrun
    for folder in /opt /var/lib; do mount -t tmpfs -o mode=755 none $folder; done`);
  const [program, ...args] = [
    ...host.wrap,
    "sh",
    `${folder}/bundle/run.sh`,
    "--report",
    `${folder}/report.json`,
  ];
  const env = { ...SUDO, PATH: "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", HOME: folder };
  const run = spawn(program, [...args, ...parts], {
    env,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = Promise.all([text(run.stdout), once(run, "exit")]).then(([output]) => output);
  onTestFinished(async () => {
    run.kill("SIGTERM");
    await ended;
  });
  const expectNothingLeft = (): void => {
    expect(host.run("ls -A /opt /var/lib")).not.toContain("gpumesh");
    expect(host.run(LIST_PROCESSES)).toBe("");
  };
  return { host, run, ended, expectNothingLeft };
}
