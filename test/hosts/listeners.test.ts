// Needs: root, network namespaces
import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeInstalledLike } from "../harness/installed-like.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

const COUNT = 3;
let onHosts: MeshOnHosts;
beforeAll(async () => {
  onHosts = await startOnHosts(COUNT, 1, { beforeStart: makeInstalledLike });
});
afterAll(() => onHosts?.stop());

/** What a command prints on a host. */
function say(host: number, ...words: readonly string[]): string {
  const [program = "", ...args] = [...onHosts.hosts.wrap(host), ...words];
  return spawnSync(program, args, { encoding: "utf8" }).stdout;
}

it("whatever other machines can reach speaks TLS, also while a job runs", async () => {
  const { mesh } = onHosts;
  const everyNode = { commandLine: "sleep 600" };
  const job = await mesh.submit({ nodeCount: COUNT, launch: { everyNode } });
  await mesh.inState(job, "running");
  for (let host = 1; host <= COUNT; host += 1) {
    const listeners = say(host, "ss", "-Hltn").trim().split("\n");
    const places = listeners.flatMap((line) => line.split(/\s+/)[3] ?? []);
    const open = places.filter((place) => !/^(?:127\.|\[::1\])/.test(place));
    const address = onHosts.hosts.address(host);
    expect(open.toSorted()).toEqual([`${address}:7480`, `${address}:7481`]);
    for (const place of open) {
      const other = (host % COUNT) + 1;
      const curl = [
        "curl",
        "-sk",
        "-m",
        "10",
        "-o",
        "/dev/null",
        "-w",
        "%{http_version} %{ssl_verify_result}",
      ];
      expect(say(other, ...curl, `http://${place}/`)).toMatch(/^0 /);
      const shown = say(other, "sh", "-c", `echo | openssl s_client -connect ${place} 2>&1`);
      expect(shown).toContain("BEGIN CERTIFICATE");
    }
  }
  await mesh.client.cancel(job, { now: true });
});
