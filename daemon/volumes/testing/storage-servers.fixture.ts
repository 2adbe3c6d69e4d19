import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { accountSignature } from "../../buckets/azure-blob.ts";
import type { Volume } from "../../../model/job/volume.ts";

const packages = join(import.meta.dirname, "../../../node_modules/.servers/node_modules");
const START_MS_MAX = 30_000;
const SMBD = "/usr/sbin/smbd";

/** The storage account, or the user, and its password. */
export const USER = "ann";
export const password = Buffer.from("a key, 'quoted' = 100%").toString("base64");

/** A real server of files on loopback. */
export class StorageServer {
  /** What it serves, as the server keeps it. */
  readonly folder: string;
  /** A volume with all that it serves. */
  readonly volume: Omit<Volume, "path">;
  readonly #command: readonly string[];
  readonly #environment: Readonly<Record<string, string>>;
  readonly #port: number;
  #process: ChildProcess | null = null;

  constructor(
    folder: string,
    port: number,
    volume: Omit<Volume, "path">,
    command: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ) {
    this.folder = folder;
    this.#port = port;
    this.volume = volume;
    this.#command = command;
    this.#environment = environment;
  }

  /** Resolves once it accepts connections. */
  async start(): Promise<void> {
    const [program = "", ...words] = this.#command;
    const child = spawn(program, words, {
      stdio: "ignore",
      detached: true,
      env: { PATH: process.env["PATH"], ...this.#environment },
    });
    this.#process = child;
    const untilMs = performance.now() + START_MS_MAX;
    while (!(await accepts(this.#port))) {
      if (child.exitCode !== null || performance.now() > untilMs)
        throw new Error(`${this.#command.join(" ")} does not serve`);
      await delay(50);
    }
  }

  /** Stops it as a frozen machine does: connections stay open, and nothing answers. */
  freeze(): void {
    this.#signal("SIGSTOP");
  }

  thaw(): void {
    this.#signal("SIGCONT");
  }

  async kill(): Promise<void> {
    const child = this.#process;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    this.#signal("SIGKILL");
    await exited;
  }

  /** The server and its own children are one group. */
  #signal(signal: NodeJS.Signals): void {
    if (this.#process?.pid !== undefined) process.kill(-this.#process.pid, signal);
  }
}

class AzureBlobServer extends StorageServer {
  /** Makes the container too, unless there is one. */
  override async start(): Promise<void> {
    await super.start();
    await this.#put("?restype=container&");
  }

  async write(path: string, text: string): Promise<void> {
    await this.#put(`/${path}?`, { body: text, headers: { "x-ms-blob-type": "BlockBlob" } });
  }

  async #put(what: string, more: RequestInit = {}): Promise<void> {
    const { endpoint, source, user: account = "" } = this.volume;
    const access = accountSignature(account, password, Date.now() + START_MS_MAX);
    await fetch(`${endpoint}/${source}${what}${access}`, { method: "PUT", ...more });
  }
}

export async function s3Server(folder: string): Promise<StorageServer> {
  const port = await freePort();
  const program = join(packages, "s3rver/bin/s3rver.js");
  mkdirSync(folder, { recursive: true });
  const command = [process.execPath, program, "-d", folder, "-a", "127.0.0.1", "-p", String(port)];
  return new StorageServer(
    folder,
    port,
    { kind: "s3", source: "bucket", endpoint: `http://127.0.0.1:${port}`, user: "S3RVER" },
    [...command, "--configure-bucket", "bucket"],
  );
}

export interface AzureBlobOptions {
  /** A file with the certificate and key of `ACCOUNT.blob.core.windows.net`, which this machine must find on loopback. */
  readonly asAzure: string;
  readonly account: string;
  readonly container: string;
}

/** @param given without it, the server has a port of its own, and speaks HTTP */
export async function azureBlobServer(folder: string, given?: AzureBlobOptions): Promise<AzureBlobServer> {
  const { account = USER, container = "container" } = given ?? {};
  const port = given === undefined ? await freePort() : 443;
  const program = join(packages, "azurite/dist/src/blob/main.js");
  mkdirSync(folder, { recursive: true });
  const place = ["--blobHost", "127.0.0.1", "--blobPort", String(port), "-l", folder];
  const command = [
    process.execPath,
    program,
    "--disableTelemetry",
    "--silent",
    "--skipApiVersionCheck",
    ...place,
    ...(given === undefined ? [] : ["--cert", given.asAzure, "--key", given.asAzure]),
  ];
  const endpoint =
    given === undefined ? `http://127.0.0.1:${port}/${account}` : `https://${account}.blob.core.windows.net`;
  return new AzureBlobServer(
    folder,
    port,
    { kind: "azureBlob", source: container, endpoint, user: account },
    command,
    { AZURITE_ACCOUNTS: `${account}:${password}` },
  );
}

export interface SmbOptions {
  /** A user of this machine. */
  readonly login?: string;
  readonly port?: number;
  /** Folders in the server's own. The volume is the first one. */
  readonly shares?: readonly [string, ...string[]];
}

export async function smbServer(
  folder: string,
  { login = "root", port: given, shares = ["share"] }: SmbOptions = {},
): Promise<StorageServer> {
  const port = given ?? (await freePort());
  const [share] = shares;
  const own = ["private", "state", "cache", "lock", "pid", "ncalrpc"];
  for (const name of [...shares, ...own]) mkdirSync(join(folder, name), { recursive: true, mode: 0o755 });
  const conf = join(folder, "smb.conf");
  const folders = own.map((name) =>
    name === "private"
      ? `private dir = ${join(folder, name)}`
      : `${name === "pid" ? "pid" : name} ${name === "ncalrpc" ? "dir" : "directory"} = ${join(folder, name)}`,
  );
  writeFileSync(
    conf,
    `[global]
smb ports = ${port}
interfaces = lo
bind interfaces only = yes
${folders.join("\n")}
log file = ${join(folder, "log")}
disable spoolss = yes
force user = root
${shares.map((name) => `[${name}]\npath = ${join(folder, name)}\nread only = no\n`).join("")}`,
  );
  const { status, stderr } = spawnSync("smbpasswd", ["-c", conf, "-s", "-a", login], {
    input: `${password}\n${password}\n`,
  });
  if (status !== 0) throw new Error(`smbpasswd: ${stderr.toString()}`);
  const volume = { kind: "smb", source: `127.0.0.1:${port}/${share}`, user: login } as const;
  const command = [SMBD, "-F", "--no-process-group", "-s", conf];
  return new StorageServer(join(folder, share), port, volume, command);
}

/** The volume's password is the text of an rclone configuration. */
export async function webDavServer(
  folder: string,
): Promise<StorageServer & { readonly configuration: string }> {
  const port = await freePort();
  mkdirSync(folder, { recursive: true });
  const words = [
    "serve",
    "webdav",
    folder,
    "--addr",
    `127.0.0.1:${port}`,
    "--user",
    USER,
    "--pass",
    password,
  ];
  const server = new StorageServer(folder, port, { kind: "rclone", source: "dav:" }, ["rclone", ...words]);
  const pass = spawnSync("rclone", ["obscure", "-"], { input: password, encoding: "utf8" }).stdout.trim();
  const lines = ["[dav]", "type = webdav", `url = http://127.0.0.1:${port}`, "vendor = other"];
  return Object.assign(server, {
    configuration: [...lines, `user = ${USER}`, `pass = ${pass}`, ""].join("\n"),
  });
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    const end = (isOpen: boolean): void => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.once("connect", () => end(true)).once("error", () => end(false));
  });
}
