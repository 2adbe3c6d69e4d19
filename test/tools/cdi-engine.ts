import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";

/** CDI came with Docker 25. Debian 13 has 26, which also runs on the containerd and runc of Debian 12. */
const FOLDER = "/var/cache/gpumesh-tests/docker-trixie";

/** Each machine downloads it once. */
export function getNewerDockerd(): string {
  const unpack = join(import.meta.dirname, "../unpack-debian.sh");
  if (!existsSync(FOLDER)) execFileSync("sh", [unpack, "trixie", FOLDER, "docker.io"]);
  return join(FOLDER, "usr/sbin/dockerd");
}

/**
 * Starts a Docker that reads the CDI files in `specs`.
 *
 * @param wrap the command line that runs it on a test host
 */
export function openCdiEngine(specs: string, wrap: readonly string[] = []): Promise<PrivateEngine> {
  const [program, ...args] = [...wrap, getNewerDockerd()];
  return PrivateEngine.open({ features: { cdi: true }, "cdi-spec-dirs": [specs] }, [program, ...args]);
}
