import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { CommandProvider } from "../../daemon/cloud/providers/command-provider.ts";
import { readExample } from "../../daemon/cloud/providers/testing/examples.fixture.ts";
import { TOOLS_PREFIX } from "../machine.ts";

export const PORT = "8080";
export const ADDRESS = `127.0.0.1:${PORT}`;

interface IsolatedCloud {
  readonly provider: CommandProvider;
  /** The server's working directory. */
  readonly folder: string;
  /** Its PATH finds the tool. */
  readonly env: NodeJS.ProcessEnv;
}

/**
 * An example provider with its cloud's real tool, until the end of the test. The tool and the server share a network
 * namespace that has only loopback.
 *
 * @param server a command that writes `ADDRESS` to stderr once it listens there
 */
export async function isolatedCloud(
  tool: "aws" | "gcloud",
  server: readonly string[],
  variables: Readonly<Record<string, string>>,
): Promise<IsolatedCloud> {
  const folder = mkdtempSync(join(tmpdir(), "gm-tools-"));
  const env = {
    ...variables,
    HOME: folder,
    PATH: `${folder}:${TOOLS_PREFIX}/bin:/usr/bin:/bin:/usr/sbin:/sbin`,
  };
  const script = 'ip link set lo up && exec "$@"';
  const child = spawn("unshare", ["--net", "sh", "-c", script, "sh", ...server], { env, cwd: folder });
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
    rmSync(folder, { recursive: true });
  });
  let log = "";
  child.stderr.on("data", (chunk) => (log += String(chunk)));
  await expect.poll(() => log, { timeout: 90_000 }).toContain(ADDRESS);
  const wrapper = `#!/bin/sh\nexec nsenter --net=/proc/${child.pid}/ns/net ${TOOLS_PREFIX}/bin/${tool} "$@"\n`;
  writeFileSync(join(folder, tool), wrapper, { mode: 0o700 });
  return {
    folder,
    env,
    provider: new CommandProvider({ folder, record: readExample(tool), variables: env }),
  };
}
