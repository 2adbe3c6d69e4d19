import { once } from "node:events";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { connectivityState } from "@grpc/grpc-js";
import type { Channel } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { openChannel } from "./tls/channels.ts";
import { Directory } from "./members/directory.ts";
import type { Member } from "./members/directory.ts";
import { makeMesh } from "./tls/listener.fixture.ts";
import { Peers } from "./peers.ts";
import { reachedForMs } from "../../runtime/channel-reach.ts";

const mesh = makeMesh("mesh");
let directory: Directory;
let peers: Peers;
let opened: { readonly address: string; readonly channel: Channel }[];

beforeEach(async () => {
  const identity = await (await mesh).issue("daemon", "one");
  directory = new Directory("mesh", [member("two", "127.0.0.1:9"), member("three", "")]);
  opened = [];
  peers = new Peers(directory, ({ name, address }) => {
    const channel = openChannel({ address, peerName: name, identity });
    opened.push({ address, channel });
    return channel;
  });
});

afterEach(() => peers.stop());

function member(name: string, address: string): Member {
  return { name, number: name.length, address, raftRole: "client" };
}

function isOpen(nth: number): boolean {
  return opened[nth]?.channel.getConnectivityState(false) !== connectivityState.SHUTDOWN;
}

describe("peers", () => {
  it("keep one connection to each member, and open it on first use", () => {
    expect(opened).toEqual([]);
    const line = peers.connection("two");
    expect(line).not.toBeNull();
    expect(peers.connection("two")).toBe(line);
    expect(opened.map(({ address }) => address)).toEqual(["127.0.0.1:9"]);
  });

  it("have no connection to a member without an address, or to a stranger", () => {
    expect([peers.connection("three"), peers.connection("stranger")]).toEqual([null, null]);
    expect(opened).toEqual([]);
  });

  it("open a new connection when the address changes, and close the old one", () => {
    const before = peers.connection("two");
    directory.replace([member("two", "127.0.0.1:10")]);
    expect(peers.connection("two")).not.toBe(before);
    expect(opened.map(({ address }) => address)).toEqual(["127.0.0.1:9", "127.0.0.1:10"]);
    expect([isOpen(0), isOpen(1)]).toEqual([false, true]);
    directory.replace([]);
    expect(peers.connection("two")).toBeNull();
    expect(isOpen(1)).toBe(false);
  });

  it("back off from a machine that accepts connections and never answers, but not from one that is away", async () => {
    const sockets: Socket[] = [];
    const overloaded = createServer((socket) => sockets.push(socket)).listen(0, "127.0.0.1");
    await once(overloaded, "listening");
    directory.replace([member("two", `127.0.0.1:${(overloaded.address() as AddressInfo).port}`)]);
    vi.useFakeTimers({ toFake: ["performance"] });
    const keptSeconds = [];
    for (let nth = 0; nth < 6; nth += 1) {
      const line = peers.connection("two");
      if (nth === 5) vi.advanceTimersByTime(1_000);
      peers.drop("two");
      expect(peers.connection("two")).not.toBe(line);
      const channel = opened.at(-1)?.channel as Channel;
      channel.getConnectivityState(true);
      await vi.waitUntil(() => reachedForMs(channel) !== null);
      for (; isOpen(opened.length - 1); peers.drop("two")) vi.advanceTimersByTime(100);
      keptSeconds.push(Math.floor((reachedForMs(channel) ?? 0) / 1_000));
    }
    vi.useRealTimers();
    for (const socket of sockets) socket.destroy();
    overloaded.close();
    expect(keptSeconds).toEqual([2, 4, 8, 16, 16, 2]);
  });

  it("leave no socket of a dial that they have given up", async () => {
    const silent = createServer().listen(0, "127.0.0.1");
    await once(silent, "listening");
    directory.replace([member("two", `127.0.0.1:${(silent.address() as AddressInfo).port}`)]);
    peers.connection("two");
    opened[0]?.channel.getConnectivityState(true);
    const [socket] = (await once(silent, "connection")) as [Socket];
    await once(socket, "data");
    peers.stop();
    await expect.poll(() => socket.closed).toBe(true);
    silent.close();
  });

  it("close all connections when they stop", () => {
    peers.connection("two");
    peers.stop();
    expect(isOpen(0)).toBe(false);
  });
});
