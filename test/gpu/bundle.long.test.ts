// Needs: root, network namespaces, nvidia, gcc
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { GpuHost } from "../nvidia/gpu-host.ts";
import { writeBundleFolder } from "./bundle-folder.ts";
import type { PartReport } from "./bundled/report.ts";

it("the bundle for a real GPU runs on the stand-in, names what fails or is skipped there, and uninstalls", async () => {
  const folder = mkdtempSync("/var/tmp/gm-bundle-");
  chmodSync(folder, 0o755);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeBundleFolder(join(folder, "bundle"));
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
  const env = { PATH: "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", HOME: folder };
  const run = spawn(program, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  const [output] = await Promise.all([text(run.stdout), once(run, "exit")]);
  expect(run.exitCode, output).toBe(1);

  const { parts } = JSON.parse(readFileSync(join(folder, "report.json"), "utf8")) as { parts: PartReport[] };
  const notPassed = parts.flatMap(({ name, checks }) =>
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
  expect(JSON.stringify(parts)).not.toContain("gpumesh1/");
  expect(host.run("ls -A /opt /var/lib")).not.toContain("gpumesh");
});
