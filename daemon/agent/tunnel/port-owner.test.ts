import { once } from "node:events";
import { spawn } from "node:child_process";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { findPortOwner, isCallerOfJob } from "./port-owner.ts";

it("a port is the job's only while no other process listens on it, on any address", async () => {
  // The system picks a port that is free on all addresses.
  const server = createServer().listen(0);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const owner = (...pids: number[]) => findPortOwner(port, { pids, uid: null });
  expect([await owner(process.pid), await owner()]).toEqual(["job", "others"]);

  await once(server.close(), "close");
  expect(await owner(process.pid)).toBe("nobody");

  await once(server.listen(port, "127.0.0.1"), "listening");
  const script = `net.createServer().listen(${port}, "127.0.0.2", () => console.log())`;
  const second = spawn(process.execPath, ["-e", script]);
  onTestFinished(() => void second.kill());
  await once(second.stdout, "data");
  const pid = Number(second.pid);
  expect([await owner(pid), await owner(pid, process.pid)]).toEqual(["others", "job"]);
});

it("a caller is the job's if it has the job's account, or is one of its processes", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const caller = spawn(process.execPath, ["-e", `net.connect(${port}, "127.0.0.1")`]);
  onTestFinished(() => void caller.kill());
  const [socket] = (await once(server, "connection")) as [Socket];
  const isOwn = (uid: number | null, ...pids: number[]) => isCallerOfJob(socket, { uid, pids: () => pids });
  const otherUid = Number(process.getuid?.()) + 1;

  expect(await isOwn(null)).toBe(true);
  expect(await isOwn(otherUid, Number(caller.pid))).toBe(true);
  expect(await isOwn(otherUid, process.pid)).toBe(false);
});
