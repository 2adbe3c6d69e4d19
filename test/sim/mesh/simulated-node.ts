import childProcess from "node:child_process";
import fs from "node:fs";
import promises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import type { TimerOptions } from "node:timers";
import net from "node:net";
import timers from "node:timers/promises";
import { runningProcess } from "../node-globals.ts";
import type { FileDisk } from "./file-disk.ts";
import type { Readable } from "node:stream";
import { programs } from "../../../daemon/executor/fork-server/fork-server.ts";

/**
 * Paths below this folder are on simulated disks, and the first name after it is the machine's. All others are real.
 */
const ROOT = "/simulated/";

const disks = new Map<string, FileDisk>();
const descriptors = new Map<number, FileDisk>();
let lastDescriptor = 0;

/** Makes this the disk of the machine with this name. Returns the folder that contains its files. */
export function mount(machine: string, disk: FileDisk): string {
  disks.set(machine, disk);
  return ROOT + machine;
}

function diskOf(path: unknown): FileDisk | undefined {
  if (typeof path !== "string" || !path.startsWith(ROOT)) return undefined;
  const end = path.indexOf("/", ROOT.length);
  return disks.get(path.slice(ROOT.length, end < 0 ? undefined : end));
}

const native = { ...fs };
const nativePromises = { ...promises };
const nativeCreateServer = net.createServer;
const nativeExecFile = childProcess.execFile;
const nativeTimeout = AbortSignal.timeout.bind(AbortSignal);
const nativeTimers = { ...timers };

/**
 * Redirects to the simulated disks the calls with which a daemon keeps its ledger and other records, and prepares a
 * part. They replace Node's own calls when this module is loaded, so it must be loaded before the modules that import
 * those.
 */
Object.assign(fs, {
  openSync(path: string, flags: string, mode?: number): number {
    const disk = diskOf(path);
    if (disk === undefined) return native.openSync(path, flags, mode);
    const descriptor = --lastDescriptor;
    descriptors.set(descriptor, disk);
    disk.open(descriptor, path, flags);
    return descriptor;
  },
  closeSync(descriptor: number): void {
    const disk = descriptors.get(descriptor);
    if (disk === undefined) return native.closeSync(descriptor);
    descriptors.delete(descriptor);
    return disk.close(descriptor);
  },
  fsync(descriptor: number, done: (error: Error | null) => void): void {
    const disk = descriptors.get(descriptor);
    if (disk === undefined) native.fsync(descriptor, done);
    else disk.fsync(descriptor, done);
  },
  fsyncSync(descriptor: number): void {
    const disk = descriptors.get(descriptor);
    if (disk === undefined) native.fsyncSync(descriptor);
    else disk.fsyncNow(descriptor);
  },
  writeFileSync(file: number | string, content: string, options?: fs.WriteFileOptions): void {
    const disk = typeof file === "number" ? descriptors.get(file) : diskOf(file);
    if (disk === undefined) native.writeFileSync(file, content, options);
    else if (typeof file === "number") disk.write(file, content);
    else disk.writeThrough(file, content);
  },
  readFileSync(path: string, options: BufferEncoding = "utf8"): string | Buffer {
    return diskOf(path)?.read(path) ?? native.readFileSync(path, options);
  },
  mkdirSync(path: string, options?: fs.MakeDirectoryOptions): unknown {
    return diskOf(path) === undefined ? native.mkdirSync(path, options) : undefined;
  },
  /** Simulated disks have no links, so an attempt's folder keeps its name. */
  symlinkSync(target: string, path: string): void {
    if (diskOf(path) === undefined) native.symlinkSync(target, path);
  },
  renameSync(from: string, to: string): void {
    const disk = diskOf(from);
    if (disk === undefined) native.renameSync(from, to);
    else disk.rename(from, to);
  },
});

Object.assign(promises, {
  async mkdir(path: string, options: fs.MakeDirectoryOptions): Promise<unknown> {
    return diskOf(path) === undefined ? nativePromises.mkdir(path, options) : undefined;
  },
  /** Opens the output of commands. In a simulation there is none. */
  async open(path: string, flags?: string | number, mode?: fs.Mode): Promise<unknown> {
    return diskOf(path) === undefined ? nativePromises.open(path, flags, mode) : absent(path);
  },
  async stat(path: string): Promise<unknown> {
    return diskOf(path) === undefined ? nativePromises.stat(path) : absent(path);
  },
  async readdir(path: string): Promise<readonly string[]> {
    return diskOf(path)?.list(path) ?? nativePromises.readdir(path);
  },
  async readFile(path: string, options: "utf8"): Promise<unknown> {
    return diskOf(path)?.read(path) ?? nativePromises.readFile(path, options);
  },
  async rm(path: string, options: fs.RmOptions): Promise<void> {
    const disk = diskOf(path);
    if (disk === undefined) return nativePromises.rm(path, options);
    return disk.remove(path);
  },
  /** Ignores the files that a job is prepared with, because nothing reads them in a simulation. */
  async writeFile(path: string, content: string, options: fs.WriteFileOptions): Promise<void> {
    if (diskOf(path) === undefined) await nativePromises.writeFile(path, content, options);
  },
});

function absent(path: string): never {
  throw Object.assign(new Error(`ENOENT: no such file or directory, '${path}'`), { code: "ENOENT" });
}

/** In a simulated process these use the process's own timers. */
Object.assign(timers, {
  setImmediate: (value?: unknown) =>
    runningProcess() === null
      ? nativeTimers.setImmediate(value)
      : new Promise((done) => setImmediate(done, value)),
  setTimeout: (delayMs?: number, value?: unknown, options?: TimerOptions) =>
    runningProcess() === null
      ? nativeTimers.setTimeout(delayMs, value, options)
      : new Promise((done) => setTimeout(done, delayMs, value)),
});

AbortSignal.timeout = (ms) => {
  if (runningProcess() === null) return nativeTimeout(ms);
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException("timed out", "TimeoutError")), ms);
  return controller.signal;
};

/** The scripts that prepare a job's folders succeed without running. */
childProcess.execFile = new Proxy(nativeExecFile, {
  apply(execFile, self, args: [string, string[], object, (error: null) => void]): unknown {
    const process = runningProcess();
    if (process === null) return Reflect.apply(execFile, self, args);
    process.environment.soon(() => args[3](null));
    return { stdin: null };
  },
});

const nativeStart = programs.start.bind(programs);
programs.start = (program) => {
  const process = runningProcess();
  if (process === null) return nativeStart(program);
  const stdout = { async *[Symbol.asyncIterator]() {} } as unknown as Readable;
  const ended = new Promise<void>((resolve) => process.environment.soon(resolve));
  return {
    stdout,
    started: Promise.resolve(),
    ended: ended.then(() => ({ code: 0, signal: null, stderr: "" })),
    kill: () => undefined,
  };
};

/**
 * A server that only checks whether a port is free, which is always true. Everything else happens on the simulated
 * network.
 */
const freePort = {
  once: () => freePort,
  listen: (_where: unknown, done: () => void) => runningProcess()?.environment.soon(done),
  close: (done: () => void) => done(),
};

Object.assign(net, {
  createServer: (...args: readonly []) =>
    runningProcess() === null ? nativeCreateServer(...args) : freePort,
});

syncBuiltinESMExports();
