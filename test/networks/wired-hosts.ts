import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { NodeProber } from "../../daemon/agent/network/prober.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";
import type { HostRequest } from "./host.ts";
import { HOSTS_MAX, type Layout, type Segment } from "./layout.ts";

const program = fileURLToPath(import.meta.resolve("./host.ts"));
/** All links of a layout are in this group, so that one command removes them. */
const GROUP = "7";
const UP_MS_MAX = 20_000;

/** Network namespaces that are connected again for each layout. Each has a prober that stays. */
export class WiredHosts {
  readonly #prefix: string;
  readonly #probers: ChildProcess[] = [];

  private constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** @param name distinguishes these hosts from others of the same process */
  static async make(name: string): Promise<WiredHosts> {
    const hosts = new WiredHosts(`gmw${process.pid}${name}`);
    await run("ip", ["netns", "add", hosts.#switches]);
    for (let host = 0; host < HOSTS_MAX; host++) {
      await run("ip", ["netns", "add", hosts.#host(host)]);
      const words = ["netns", "exec", hosts.#host(host), process.execPath, program];
      hosts.#probers.push(spawn("ip", words, { stdio: ["ignore", "inherit", "inherit", "ipc"] }));
    }
    return hosts;
  }

  async remove(): Promise<void> {
    for (const prober of this.#probers) prober.kill("SIGKILL");
    for (let host = 0; host < HOSTS_MAX; host++) await run("ip", ["netns", "delete", this.#host(host)]);
    await run("ip", ["netns", "delete", this.#switches]);
  }

  /** Connects the first hosts as the layout says, and opens a prober on each. */
  async wire(layout: Layout): Promise<readonly NodeProber[]> {
    const hosts = Array.from({ length: layout.hosts }, (_, host) => host);
    const switches = layout.segments.flatMap((_, index) => [
      `link add sw${index} group ${GROUP} type bridge`,
      `link set sw${index} up`,
    ]);
    await batch(this.#switches, switches);
    await Promise.all(hosts.map((host) => batch(this.#host(host), this.#linksOf(layout, host))));
    const ports = layout.segments.flatMap(({ links }, index) =>
      links.flatMap((link, host) => {
        if (link === null || link.state === "unplugged") return [];
        const port = `link set p${index}h${host}`;
        return link.state === "astray" ? [`${port} up`] : [`${port} master sw${index} up`];
      }),
    );
    await batch(this.#switches, ports);
    await Promise.all(layout.segments.map((segment) => this.#filter(segment)));
    await Promise.all(hosts.map((host) => this.#untilUp(layout, host)));
    return Promise.all(hosts.map((host) => this.#open(layout, host)));
  }

  /** On a busy machine the kernel takes a moment to note that a link works. */
  async #untilUp({ segments }: Layout, host: number): Promise<void> {
    const links = segments.flatMap(({ links: own }) => own[host] ?? []);
    const names = links.flatMap(({ name, state }) => (state === "unplugged" ? [] : name));
    const isUp = async (): Promise<boolean> => {
      const shown = await run("ip", ["-n", this.#host(host), "-brief", "link", "show", "up"]);
      return names.every((name) => new RegExp(`^${name}@\\S+ +UP `, "m").test(shown));
    };
    await untilOrThrow(isUp, UP_MS_MAX, () => `not all links of host ${host} come up: ${names.join(", ")}`);
  }

  async clear({ hosts, segments }: Layout): Promise<void> {
    const filtered = segments.flatMap(({ subnet, filters }) =>
      filters.map(({ to }) => ["netns", "exec", this.#host(to), tablesOf(subnet), "-w", "-F"]),
    );
    const wired = Array.from({ length: hosts }, (_, host) => this.#host(host));
    const removed = [...wired, this.#switches].map((name) => ["-n", name, "link", "delete", "group", GROUP]);
    await Promise.all([...filtered, ...removed].map((words) => run("ip", words)));
  }

  #linksOf({ segments, bridges, order }: Layout, host: number): readonly string[] {
    return (order[host] ?? []).flatMap((name) => {
      const bridge = bridges.find((one) => one.name === name);
      if (bridge !== undefined) {
        const port = `v${bridges.indexOf(bridge)}`;
        return [
          `link add ${name} group ${GROUP} type bridge`,
          `address add ${bridge.address} dev ${name}`,
          `link set ${name} up`,
          `link add ${port} group ${GROUP} type veth peer name ${port}c`,
          `link set ${port} master ${name} up`,
          `link set ${port}c up`,
        ];
      }
      const index = segments.findIndex(({ links }) => links[host]?.name === name);
      const address = segments[index]?.links[host]?.address ?? "";
      const peer = `type veth peer name p${index}h${host} netns ${this.#switches}`;
      return [
        `link add ${name} group ${GROUP} ${peer}`,
        `address add ${address} dev ${name}${address.includes(":") ? " nodad" : ""}`,
        `link set ${name} up`,
      ];
    });
  }

  async #filter({ subnet, links, filters }: Segment): Promise<void> {
    for (const { from, to, isTold } of filters) {
      const source = links[from]?.address.split("/")[0] ?? "";
      const target = isTold ? ["REJECT", "--reject-with", "tcp-reset"] : ["DROP"];
      const rule = ["-w", "-A", "INPUT", "-p", "tcp", "--syn", "-s", source, "-j", ...target];
      await run("ip", ["netns", "exec", this.#host(to), tablesOf(subnet), ...rule]);
    }
  }

  /** All virtual links report the same speed, so the speeds come from the layout. */
  async #open({ segments }: Layout, host: number): Promise<NodeProber> {
    const opened = (await this.#ask(host, { kind: "open" })) as Pick<
      NodeProber,
      "listener" | "interfaces" | "rdma"
    >;
    const speedOf = (name: string): number | null =>
      segments.find(({ links }) => links[host]?.name === name)?.speedMbps ?? null;
    return {
      ...opened,
      interfaces: opened.interfaces.map((one) => ({ ...one, speedMbps: speedOf(one.name) })),
      call: async (calls) => (await this.#ask(host, { kind: "call", calls })) as readonly (string | null)[],
      close: () => void this.#probers[host]?.send({ kind: "close" } satisfies HostRequest),
    };
  }

  async #ask(host: number, request: HostRequest): Promise<unknown> {
    const prober = this.#probers[host];
    if (prober === undefined) throw new Error(`there is no host ${host}`);
    const answer = once(prober, "message");
    prober.send(request);
    const [reply] = (await answer) as [unknown];
    return reply;
  }

  get #switches(): string {
    return `${this.#prefix}-sw`;
  }

  #host(index: number): string {
    return `${this.#prefix}-h${index}`;
  }
}

function tablesOf(subnet: string): string {
  return subnet.includes(":") ? "ip6tables" : "iptables";
}

/** Runs each line as a command of `ip` in a namespace. */
function batch(namespace: string, lines: readonly string[]): Promise<string> {
  return run("ip", ["-n", namespace, "-batch", "-"], `${lines.join("\n")}\n`);
}

function run(command: string, words: readonly string[], input = ""): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(command, words, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${[command, ...words].join(" ")}: ${stderr}${input}`));
    });
    // The process may have ended by then. Its exit code says why.
    child.stdin?.on("error", () => undefined).end(input);
  });
}
