import { connectivityState } from "@grpc/grpc-js";
import type { Channel } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openChannel } from "./tls/channels.ts";
import { Directory } from "./members/directory.ts";
import type { Member } from "./members/directory.ts";
import { makeMesh } from "./tls/listener.fixture.ts";
import { Peers } from "./peers.ts";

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

  it("close all connections when they stop", () => {
    peers.connection("two");
    peers.stop();
    expect(isOpen(0)).toBe(false);
  });
});
