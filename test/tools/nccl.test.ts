// Needs: root, network namespaces, tools
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startOnHosts } from "../hosts/mesh-on-hosts.ts";
import { TOOLS_PREFIX } from "../machine.ts";

/** NCCL chooses its interface for this call, which needs no GPU. */
const PROGRAM = `import ctypes; ctypes.CDLL("${TOOLS_PREFIX}/lib/libnccl.so.2").ncclGetUniqueId(ctypes.create_string_buffer(128))`;
const OVER_ETC = 'mount -t overlay none -o "lowerdir=$0:/etc" /etc && exec "$@"';

it("NCCL takes the job's interface, else that of /etc/nccl.conf, else that of gpumesh", async () => {
  const etc = mkdtempSync(join(tmpdir(), "gm-etc-"));
  onTestFinished(() => rmSync(etc, { recursive: true }));
  const conf = join(etc, "nccl.conf");
  writeFileSync(conf, "NCCL_DEBUG=INFO\n");
  const { hosts, mesh, stop } = await startOnHosts(1, 1, {
    wrap: (all, number) => [...all.wrap(number), "sh", "-c", OVER_ETC, etc],
  });
  onTestFinished(stop);
  hosts.addNetwork("10.78.0");
  const run = async (environmentVariables = {}): Promise<string> => {
    const commandLine = `${TOOLS_PREFIX}/bin/python -c '${PROGRAM}'`;
    const id = await mesh.submit({
      nodeCount: 1,
      customToolkitSettings: { commandLine },
      environmentVariables,
    });
    await mesh.succeeded(id);
    return mesh.log(id);
  };
  expect(await run()).toContain("Using eth0:10.77.0.1");
  writeFileSync(conf, "NCCL_SOCKET_IFNAME=data\r\n", { flag: "a" });
  expect(await run()).toContain("Using data1:10.78.0.1");
  expect(await run({ NCCL_SOCKET_IFNAME: "lo" })).toContain("Using lo:127.0.0.1");
});
