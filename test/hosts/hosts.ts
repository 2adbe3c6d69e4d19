import { spawn, spawnSync, type ChildProcess, type SpawnSyncReturns } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { untilOrThrow } from "../harness/test-daemon.ts";

const relayProgram = fileURLToPath(import.meta.resolve("./relay.ts"));
const START_MS_MAX = 20_000;
const NOBODYS_CARD = "02:00:00:00:00:01";

/**
 * Several hosts on this machine. Each is a network namespace with its own address and host name. A bridge connects
 * them. It is in a namespace too, so the machine's own network does not change.
 */
export class Hosts {
  static #made = 0;
  readonly #prefix = `gm${process.pid}-${++Hosts.#made}`;
  readonly #names: string[] = [];
  readonly #relays: ChildProcess[] = [];
  readonly #endpoints: Server[] = [];

  /** Makes the hosts. Removes everything again if it throws. */
  static make(count: number): Hosts {
    const hosts = new Hosts();
    try {
      hosts.#make(count);
      return hosts;
    } catch (error) {
      hosts.remove();
      throw error;
    }
  }

  get namespaces(): readonly string[] {
    return this.#names;
  }

  /** The address of a host. Hosts are numbered from 1. */
  address(number: number): string {
    return `10.77.0.${number}`;
  }

  /**
   * The command line that runs another command on that host. On the way, the script `trap` replaces each existing
   * program in `hidden`. Only that command and its descendants see the replacement.
   */
  wrap(number: number, hidden: readonly string[] = [], trap = ""): readonly string[] {
    const binds = hidden.filter((path) => existsSync(path)).map((path) => `mount --bind ${trap} ${path}`);
    const script = [`hostname host-${number}`, ...binds, 'exec "$@"'].join(" && ");
    return [...inNamespace(this.#host(number)), "unshare", "--uts", "sh", "-c", script, "sh"];
  }

  /** The command line that runs another command in that host's network. Unlike with `wrap`, it still sees the control groups. */
  inNetwork(number: number): readonly string[] {
    return ["nsenter", `--net=/run/netns/${this.#host(number)}`];
  }

  /**
   * The command line that runs another command beside the hosts: in the namespace of their bridge `br0`, with the files that
   * this process sees. It works on the hosts too.
   */
  get outside(): readonly string[] {
    return ["nsenter", `--mount=/proc/${process.pid}/ns/mnt`, `--net=/run/netns/${this.#prefix}-br`];
  }

  /**
   * Gives a host another address, e.g. `10.77.0.9`, instead of its own. As after DHCP, the others forget whose card had
   * that address before.
   */
  renumber(number: number, address: string): void {
    const host = this.#host(number);
    run("ip", "-n", host, "address", "flush", "dev", "eth0");
    run("ip", "-n", host, "address", "add", `${address}/24`, "dev", "eth0");
    for (const other of this.#names.slice(1)) run("ip", "-n", other, "neighbour", "flush", "dev", "eth0");
  }

  /**
   * Drops everything that one host sends to the other from now on. Neither host gets an error, because the packets go
   * to an address that no network card has.
   */
  cut(from: number, to: number): void {
    const neighbour = [this.address(to), "lladdr", NOBODYS_CARD, "dev", "eth0", "nud", "permanent"];
    run("ip", "-n", this.#host(from), "neighbour", "replace", ...neighbour);
  }

  /** Undoes one `cut`. */
  mend(from: number, to: number): void {
    tryToRun("ip", "-n", this.#host(from), "neighbour", "delete", this.address(to), "dev", "eth0");
  }

  /** Connects this process to the hosts, with the address of that number. It must have a network namespace of its own. */
  attach(number: number): void {
    const switches = `${this.#prefix}-br`;
    run("ip", "link", "add", "hosts", "type", "veth", "peer", "name", "test", "netns", switches);
    run("ip", "address", "add", `${this.address(number)}/24`, "dev", "hosts");
    for (const link of ["lo", "hosts"]) run("ip", "link", "set", link, "up");
    run("ip", "-n", switches, "link", "set", "test", "master", "br0", "up");
  }

  /** Limits the rate at which the host sends. */
  throttle(number: number, megabitsPerSecond: number): void {
    const bucket = ["tbf", "rate", `${megabitsPerSecond}mbit`, "burst", "32kb", "latency", "500ms"];
    run("tc", "-n", this.#host(number), "qdisc", "replace", "dev", "eth0", "root", ...bucket);
  }

  /** Limits the host's link in both directions. A full link delays each packet by 50 ms. */
  limitLink(number: number, megabitsPerSecond: number): void {
    const bucket = ["root", "tbf", "rate", `${megabitsPerSecond}mbit`, "burst", "512kb", "latency", "50ms"];
    run("tc", "-n", this.#host(number), "qdisc", "replace", "dev", "eth0", ...bucket);
    run("tc", "-n", `${this.#prefix}-br`, "qdisc", "replace", "dev", `br0-${number}`, ...bucket);
  }

  /** Removes all cuts. */
  heal(): void {
    const numbers = [...this.#names.keys()].slice(1);
    for (const from of numbers) for (const to of numbers) this.mend(from, to);
  }

  /** Allows new connections between the hosts only on this port from now on. */
  closeAllPortsBut(port: number): void {
    const rule = [
      "-A",
      "INPUT",
      "-i",
      "eth0",
      "-p",
      "tcp",
      "--syn",
      "!",
      "--dport",
      String(port),
      "-j",
      "DROP",
    ];
    for (const host of this.#names.slice(1)) run("ip", "netns", "exec", host, "iptables", ...rule);
  }

  /**
   * Connects the hosts by a second network, with addresses such as `10.78.0.1`. Each host has another name for its
   * interface.
   */
  addNetwork(subnet: string): void {
    this.#join("br1", (number) => [`data${number}`, `${subnet}.${number}`]);
  }

  /** Gives each host a bridge of its own, with the same address on all hosts, as container engines do. */
  addBridges(name: string, address: string): void {
    for (const host of this.#names.slice(1)) {
      run("ip", "-n", host, "link", "add", name, "type", "bridge");
      run("ip", "-n", host, "address", "add", address, "dev", name);
      run("ip", "-n", host, "link", "set", name, "up");
      run("ip", "-n", host, "link", "add", "v0", "type", "veth", "peer", "name", "v1");
      run("ip", "-n", host, "link", "set", "v0", "master", name, "up");
      run("ip", "-n", host, "link", "set", "v1", "up");
    }
  }

  /** Takes the host's port off the switch, or puts it back. Its link stays up. */
  plug(number: number, isPlugged: boolean): void {
    run(
      "ip",
      "-n",
      `${this.#prefix}-br`,
      "link",
      "set",
      `br0-${number}`,
      ...(isPlugged ? ["master", "br0"] : ["nomaster"]),
    );
  }

  /** The processes on one host, or on all. */
  processes(number?: number): readonly number[] {
    return (number === undefined ? this.#names : [this.#host(number)]).flatMap((name) =>
      run("ip", "netns", "pids", name).split("\n").filter(Boolean).map(Number),
    );
  }

  /** Opens a port on this machine's loopback that leads to a port of that host. Resolves with `host:port`. */
  async endpoint(number: number, port: number, folder: string, ip = this.address(number)): Promise<string> {
    const path = join(folder, `sock-${number}`);
    const words = [process.execPath, relayProgram, path, ip, String(port)];
    const [program = "", ...args] = [...inNamespace(this.#host(number)), ...words];
    const relay = spawn(program, args, { stdio: "inherit" });
    this.#relays.push(relay);
    await untilOrThrow(
      () => existsSync(path),
      START_MS_MAX,
      () => `the relay to host ${number} listens`,
    );
    const endpoint = createServer((near) => {
      const far = connect(path);
      near.on("error", () => far.destroy()).on("close", () => far.destroy());
      far.on("error", () => near.destroy()).on("close", () => near.destroy());
      near.pipe(far).pipe(near);
    });
    this.#endpoints.push(endpoint);
    await new Promise<void>((done) => endpoint.listen(0, "127.0.0.1", done));
    const address = endpoint.address();
    if (typeof address !== "object" || address === null) throw new Error("an endpoint has no port");
    return `127.0.0.1:${address.port}`;
  }

  /** Removes everything. All processes on the hosts except the relays must have ended before. */
  remove(): void {
    for (const endpoint of this.#endpoints) endpoint.close();
    for (const relay of this.#relays) relay.kill("SIGKILL");
    // Removing a namespace removes its end of each link, and with it the other end.
    for (const name of this.#names) tryToRun("ip", "netns", "delete", name);
  }

  #make(count: number): void {
    this.#add("br");
    for (let number = 1; number <= count; number += 1)
      run("ip", "-n", this.#add(`h${number}`), "link", "set", "lo", "up");
    this.#join("br0", (number) => ["eth0", this.address(number)]);
  }

  /** @param linkOf the name and address of the interface on each host */
  #join(bridge: string, linkOf: (number: number) => readonly [name: string, address: string]): void {
    const [switches = "", ...hosts] = this.#names;
    run("ip", "-n", switches, "link", "add", bridge, "type", "bridge");
    run("ip", "-n", switches, "link", "set", bridge, "up");
    for (const [index, host] of hosts.entries()) {
      const [name, address] = linkOf(index + 1);
      const port = `${bridge}-${index + 1}`;
      run("ip", "-n", host, "link", "add", name, "type", "veth", "peer", "name", port, "netns", switches);
      run("ip", "-n", host, "address", "add", `${address}/24`, "dev", name);
      run("ip", "-n", host, "link", "set", name, "up");
      run("ip", "-n", switches, "link", "set", port, "master", bridge, "up");
    }
  }

  #add(suffix: string): string {
    const name = `${this.#prefix}-${suffix}`;
    run("ip", "netns", "add", name);
    this.#names.push(name);
    return name;
  }

  #host(number: number): string {
    return `${this.#prefix}-h${number}`;
  }
}

/** The ancestors of a process, its parent first, up to the first process of the machine. */
export function ancestorsOf(pid: number): readonly number[] {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const parent = Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]);
  return parent > 0 ? [parent, ...ancestorsOf(parent)] : [];
}

function inNamespace(name: string): readonly string[] {
  return ["ip", "netns", "exec", name];
}

function run(program: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = tryToRun(program, ...words);
  if (status !== 0) throw new Error(`${[program, ...words].join(" ")} exited with ${status}: ${stderr}`);
  return stdout;
}

function tryToRun(program: string, ...words: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync(program, words, { encoding: "utf8" });
}
