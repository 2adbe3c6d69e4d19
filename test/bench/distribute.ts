import { randomFillSync } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, type ConnectionOptions } from "node:tls";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import { filesOfFolder } from "../../cli/commands/submit/code/files-of-folder.ts";
import { packFolder } from "../../cli/commands/submit/code/pack-folder.ts";
import type { StoredContent } from "../../cli/client/client.ts";
import { makeTestMesh } from "../../cli/client/test-mesh.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const NODES_DEFAULT = 8;
const FILES = 200;
const FILE_BYTES = 1_000_000;
const FOLDER_BYTES = FILES * FILE_BYTES;
const ARRIVAL_MS_MAX = 300_000;
const LOOK_EVERY_MS = 20;

/**
 * Sends a folder of 200 MB to 8 daemons on this machine, for one job that needs it on all of them. Counts what leaves the
 * sender, also when one small file has changed since. Compares the rate at which the folder arrives at all daemons together
 * with that of one plain stream over mutual TLS between two threads.
 *
 *   --nodes N   the number of daemons (8)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { nodes: { type: "string" } } });
  const nodes = Number(values.nodes ?? NODES_DEFAULT);
  if (!Number.isInteger(nodes) || nodes < 2)
    throw new Error(`--nodes wants a whole number from 2 on: ${values.nodes}`);
  const mesh = await TestMesh.start({ daemons: nodes, slots: 1 });
  try {
    const folder = join(mesh.dir, "project");
    mkdirSync(folder);
    for (let file = 0; file < FILES; file++)
      writeFileSync(join(folder, `part-${file}`), randomFillSync(Buffer.alloc(FILE_BYTES)));
    writeFileSync(join(folder, "train.py"), "print(1)\n");

    const startedAt = performance.now();
    const { stored: first, sentBytes } = await put(mesh, folder);
    const putMs = performance.now() - startedAt;
    const originCopies = sentBytes / FOLDER_BYTES;
    const settings = { nodeCount: nodes, customToolkitSettings: { commandLine: "true" } };
    const job = await mesh.client.submit(JSON.stringify(settings), { code: first });
    if (job.kind === "faults") throw new Error(JSON.stringify(job.faults));
    await mesh.until(() => hasArrived(mesh, first), "the folder on all nodes", ARRIVAL_MS_MAX);
    const arrivalMs = performance.now() - startedAt;
    await mesh.succeeded(job.jobId);

    writeFileSync(join(folder, "train.py"), "print(2)\n");
    const again = await put(mesh, folder);
    const resubmitPercent = (again.sentBytes / FOLDER_BYTES) * 100;
    const plainRate = await plainStream();
    const rate = (nodes * FOLDER_BYTES) / (arrivalMs / 1_000);
    const result = {
      originCopies: rounded(originCopies),
      resubmitPercent: rounded(resubmitPercent),
      ratioToPlainCopy: rounded(rate / plainRate),
      megabytesPerSecond: Math.round(rate / 1e6),
      plainMegabytesPerSecond: Math.round(plainRate / 1e6),
      putMs: Math.round(putMs),
      arrivalMs: Math.round(arrivalMs),
    };
    const table = [
      `copies that leave the sender      ${result.originCopies}`,
      `sent again after a small change   ${result.resubmitPercent} %`,
      `arriving at all ${nodes} together      ${result.megabytesPerSecond} MB/s, after ${result.arrivalMs} ms`,
      `one plain stream over mutual TLS  ${result.plainMegabytesPerSecond} MB/s`,
      `ratio                             ${result.ratioToPlainCopy}`,
    ];
    return { table: table.join("\n"), result };
  } finally {
    await mesh.stop();
  }
}

const rounded = (value: number): number => Math.round(value * 1_000) / 1_000;

async function put(
  mesh: TestMesh,
  folder: string,
): Promise<{ readonly stored: StoredContent; readonly sentBytes: number }> {
  const listed = filesOfFolder(folder).files;
  let sentBytes = 0;
  const stored = await mesh.client.putContent(
    () => packFolder(folder, listed),
    (progress) => ({ sentBytes } = progress),
  );
  return { stored, sentBytes };
}

/** A node lists a content once it has all of its chunks. */
async function hasArrived(mesh: TestMesh, { id }: StoredContent): Promise<boolean> {
  await sleep(LOOK_EVERY_MS);
  return mesh.daemons.every((daemon) => existsSync(join(daemon.folder, "contents/lists", id)));
}

/** Bytes per second of one stream, whose reader is in a thread of its own and drops what comes. */
async function plainStream(): Promise<number> {
  const { ca, daemon, client } = await makeTestMesh();
  const reader = new Worker(
    `const { parentPort, workerData } = require("node:worker_threads");
    const server = require("node:tls").createServer(workerData, (socket) => {
      let bytes = 0;
      socket.on("data", (data) => {
        bytes += data.length;
        if (bytes === ${FOLDER_BYTES}) socket.end("done");
      });
    });
    server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));`,
    {
      eval: true,
      workerData: {
        ca,
        cert: daemon.certificate,
        key: daemon.key,
        requestCert: true,
        rejectUnauthorized: true,
      },
    },
  );
  try {
    const port = await new Promise<number>((resolve, reject) => {
      reader.once("message", resolve).once("error", reject);
    });
    const options: ConnectionOptions = {
      host: "127.0.0.1",
      port,
      ca,
      cert: client.certificate,
      key: client.key,
      checkServerIdentity: () => undefined,
    };
    const socket = connect(options);
    await new Promise<void>((resolve, reject) => {
      socket.once("secureConnect", resolve).once("error", reject);
    });
    const piece = randomFillSync(Buffer.alloc(FILE_BYTES));
    const startedAt = performance.now();
    const read = new Promise((resolve) => socket.once("data", resolve));
    for (let file = 0; file < FILES; file++)
      if (!socket.write(piece)) await new Promise((resolve) => socket.once("drain", resolve));
    await read;
    socket.destroy();
    return FOLDER_BYTES / ((performance.now() - startedAt) / 1_000);
  } finally {
    await reader.terminate();
  }
}
