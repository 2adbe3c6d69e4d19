/**
 * A ring all-reduce over TCP, for nodes without PyTorch. Nodes run a copy of this file with their daemon's Node, so it
 * imports only Node's own modules and types. worker.ts describes the protocol.
 */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Group } from "./worker.ts";

const CONNECT_MS_MAX = 20_000;

process.on("uncaughtException", ({ message }) => {
  process.stderr.write(`${message}\n`, () => process.exit(1));
});

const server = createServer().listen(0, process.argv[2]);
const accepted = once(server, "connection");
await once(server, "listening");
answer({ port: (server.address() as AddressInfo).port });
const [line] = (await once(createInterface(process.stdin), "line")) as [string];
const group = JSON.parse(line) as Group;
const world = group.members.length;
const next = await connectToNext();
const [previous] = (await accepted) as [Socket];
server.close();
const incoming = previous[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
let unread: Buffer = Buffer.alloc(0);

let bytes = group.firstBytes;
while (bytes < group.bytesMax && (await timed(bytes)) < group.enoughSeconds) bytes *= 4;
const times: number[] = [];
while (times.length < group.repeats) times.push(await timed(bytes));
answer({ bytes, seconds: times.toSorted((a, b) => a - b)[times.length >> 1] });
next.end();
previous.destroy();

function answer(values: object): void {
  process.stdout.write(`pool-test: ${JSON.stringify(values)}\n`);
}

async function connectToNext(): Promise<Socket> {
  const { host, port = 0 } = group.members[(group.index + 1) % world] ?? {};
  const socket = connect({ host, port, noDelay: true, timeout: CONNECT_MS_MAX });
  socket.on("timeout", () => socket.destroy(new Error(`no answer from ${host} on TCP port ${port}`)));
  await once(socket, "connect");
  return socket.setTimeout(0);
}

/** The seconds of one all-reduce. All ranks get the same number, and so choose the same next size. */
async function timed(size: number): Promise<number> {
  const data = new Float32Array(size / 4).fill(group.index + 1);
  // A barrier.
  await maximum(0);
  const start = performance.now();
  await allReduce(data);
  const seconds = (performance.now() - start) / 1_000;
  const expected = (world * (world + 1)) / 2;
  if (data.some((sum) => sum !== expected)) throw new Error("all-reduce gave a wrong sum");
  return maximum(seconds);
}

async function maximum(value: number): Promise<number> {
  const values = new Float32Array(world).with(group.index, value);
  await allReduce(values);
  return Math.max(...values);
}

/** Each chunk goes round the ring twice: first it collects the sum, then it hands the sum out. */
async function allReduce(data: Float32Array): Promise<void> {
  const length = Math.ceil(data.length / world);
  const chunk = (step: number): Float32Array => {
    const start = ((group.index + 2 * world - step) % world) * length;
    return data.subarray(start, start + length);
  };
  const addend = new Float32Array(length);
  for (let step = 0; step < 2 * (world - 1); step += 1) {
    const sent = new Promise((resolve) => void next.write(asBytes(chunk(step)), resolve));
    const target = chunk(step + 1);
    if (step < world - 1) {
      await receive(asBytes(addend.subarray(0, target.length)));
      for (let at = 0; at < target.length; at += 1) target[at] = (target[at] ?? 0) + (addend[at] ?? 0);
    } else await receive(asBytes(target));
    await sent;
  }
}

async function receive(target: Uint8Array): Promise<void> {
  let filled = 0;
  while (filled < target.length) {
    const piece = unread.length > 0 ? unread : (await incoming.next()).value;
    if (piece === undefined) throw new Error("another node closed the connection");
    const copied = piece.copy(target, filled);
    unread = piece.subarray(copied);
    filled += copied;
  }
}

function asBytes({ buffer, byteOffset, byteLength }: Float32Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
