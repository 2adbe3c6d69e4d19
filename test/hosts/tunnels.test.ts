// Needs: root, network namespaces, python
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { SYSTEM_PYTHON } from "../machine.ts";
import { Hosts } from "./hosts.ts";
import { sendSignal } from "../../daemon/executor/processes/processes.ts";

const PORT = 7480;

describe("a server in a job on another host", () => {
  let hosts: Hosts;
  let mesh: TestMesh;
  let job = 0;
  beforeAll(async () => {
    hosts = Hosts.make(2);
    mesh = await TestMesh.start({
      daemons: 2,
      slots: 1,
      host: (number) => hosts.address(number),
      wrap: (number) => hosts.wrap(number),
      clientAddress: (daemon) => hosts.endpoint(Number(daemon.name.slice(1)), PORT, daemon.folder),
    });
    const script = join(mesh.dir, "serve.sh");
    const serve = `exec ${SYSTEM_PYTHON} -m http.server 8888 --bind 127.0.0.1`;
    writeFileSync(script, `hostname >host\n[ "$RANK" = 1 ] || exec sleep 600\n${serve}\n`);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    job = await mesh.submit({ name: "notebook", nodeCount: 2, slotsPerNode: 1, pyTorchSettings: toolkit });
    await mesh.inState(job, "running");
  });
  afterAll(async () => {
    await mesh?.stop();
    for (const pid of hosts?.processes() ?? []) sendSignal(pid, "SIGKILL");
    hosts?.remove();
  });

  it("can be reached on its port as if it ran here", async () => {
    const forward = await mesh.client.forward(job, { port: 8888, rank: 1, localPort: 0 });
    const page = `http://127.0.0.1:${forward.localPort}/host`;
    let text = "";
    await mesh.until(async () => {
      text = await fetch(page).then(
        (answer) => answer.text(),
        () => "",
      );
      return text !== "";
    }, "the server to answer");
    expect(text).toBe("host-2\n");
    expect(mesh.logs()).toContain(`admin connects to port 8888 for job ${job}.1`);
    forward.close();
    await expect(fetch(page)).rejects.toThrow("fetch failed");
  });
});
