import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { cliProgram } from "../../package/programs.fixture.ts";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { addressHeader } from "../../proto/address-header.ts";
import { readContext } from "./context.ts";
import { deadAddress, job, makeTestMesh, serve, serveSilence, writeContext } from "./test-mesh.fixture.ts";

/** Linux drops the packets for a listener whose backlog is full. This one never accepts. */
async function droppingAddress(): Promise<string> {
  const program = `const server = net.createServer().listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => {
    fs.writeSync(1, String(server.address().port));
    fs.readSync(0, Buffer.alloc(1));
    process.exit();
  })`;
  const listener = spawn(process.execPath, ["-e", program]);
  const port = Number(String(await once(listener.stdout, "data")));
  const backlog = [connect(port, "127.0.0.1"), connect(port, "127.0.0.1")];
  onTestFinished(() => {
    for (const socket of backlog) socket.destroy();
    listener.kill();
  });
  await Promise.all(backlog.map((socket) => once(socket, "connect")));
  return `127.0.0.1:${port}`;
}

it("a command gets past more silent addresses than it has seconds, ends, and remembers better ones", async () => {
  const mesh = await makeTestMesh();
  const told = await deadAddress();
  const good = await serve(mesh, {
    GetJob(call, reply) {
      call.sendMetadata(addressHeader([told]));
      reply(null, job());
    },
  });
  const mute = await Promise.all(Array.from({ length: 12 }, serveSilence));
  const folder = mkdtempSync(join(tmpdir(), "gm-context-"));
  onTestFinished(async () => {
    await Promise.all([good, ...mute].map((server) => server.stop()));
    rmSync(folder, { recursive: true });
  });
  const silent = [await droppingAddress(), ...mute.map(({ address }) => address)];
  writeContext(folder, mesh, [...silent, good.address]);

  const words = ["job", "show", "7", "-o", "json", "--context", folder, "--timeout", "10"];
  const { stdout } = await promisify(execFile)(process.execPath, [cliProgram, ...words], {
    timeout: HANG_MS,
  });
  expect(JSON.parse(stdout)).toMatchObject({ id: 7 });
  expect((await readContext(folder)).addresses).toEqual([good.address, told, ...silent]);
});
