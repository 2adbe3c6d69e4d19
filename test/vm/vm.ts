import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, closeSync, readFileSync, rmSync } from "node:fs";
import { createConnection, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { quote } from "../../model/text/shell-word.ts";
import { vmImage, type VmImage } from "./image.ts";

/** Every instruction is emulated, so a busy machine takes minutes for a boot. This only ends what hangs. */
const ANSWER_MS_MAX = 1_200_000;

/** In the VM's time. What takes longer hangs. */
const SCRIPT_S_MAX = 120;

/** The clocks of connected VMs are this many times slower than real time, as their emulated CPUs are slow too. */
const CLOCK_DIVISOR = 8;

/** A network card. Its cable leads to the card whose `socket` is this one's `peer`, if there is one. */
export interface Card {
  readonly mac: string;
  readonly speedMbps: number;
  readonly socket: string;
  readonly peer: string;
}

export interface Hardware {
  readonly image?: VmImage;
  /** eth0, eth1, ... */
  readonly cards?: readonly Card[];
}

export interface Answer {
  readonly code: number;
  readonly output: string;
}

/**
 * An emulated machine with systemd that reaches only other VMs. Its disk is as new each time, and keeps its content
 * over reboots. Its second disk, /dev/vdb, holds the bytes of the file `second`.
 */
export class Vm {
  readonly #folder: string;
  readonly #qemu: ChildProcess;
  readonly #shell: Socket;
  #heard = "";

  private constructor(folder: string, qemu: ChildProcess, shell: Socket) {
    this.#folder = folder;
    this.#qemu = qemu;
    this.#shell = shell;
    shell.setEncoding("utf8").on("data", (text: string) => (this.#heard += text));
  }

  static async boot(second: string, { image, cards = [] }: Hardware = {}): Promise<Vm> {
    const { kernel, initrd, disk } = image ?? (await vmImage());
    const folder = mkdtempSync(join(tmpdir(), "gm-vm-"));
    const shell = join(folder, "shell");
    const clock = chooseClock(cards);
    const options = [
      ["accel", "tcg"],
      ...clock.options,
      ["cpu", "max"],
      ["m", "1536"],
      ["nic", "none"],
      ["display", "none"],
      ["serial", `file:${join(folder, "console")}`],
      ["kernel", kernel],
      ["initrd", initrd],
      ["append", `console=ttyS0 panic=-1 quiet mitigations=off ${clock.kernelWords}`],
      ["drive", `file=${disk},format=raw,if=virtio,snapshot=on,cache=unsafe`],
      ["drive", `file=${second},format=raw,if=virtio,readonly=on`],
      ["chardev", `socket,id=shell,path=${shell},server=on,wait=off`],
      ["device", "virtio-serial-pci"],
      ["device", "virtserialport,chardev=shell"],
      ...cards.flatMap(({ mac, speedMbps, socket, peer }, nth) => [
        [
          "netdev",
          `dgram,id=card${nth},local.type=unix,local.path=${socket},remote.type=unix,remote.path=${peer}`,
        ],
        ["device", `virtio-net-pci,netdev=card${nth},mac=${mac},speed=${speedMbps},duplex=full,romfile=`],
      ]),
    ].flatMap(([name = "", value = ""]) => [`-${name}`, value]);
    const log = openSync(join(folder, "qemu.log"), "w");
    const qemu = spawn("qemu-system-x86_64", ["-nodefaults", "-no-user-config", ...options], {
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    const vm = new Vm(folder, qemu, await connect(shell, qemu));
    try {
      await vm.#hear("ready\0");
    } catch (error) {
      await vm.close();
      throw error;
    }
    return vm;
  }

  /** Runs a script of sh as root, for at most two minutes of the VM's time. */
  async run(script: string): Promise<Answer> {
    const limited = `timeout ${SCRIPT_S_MAX} sh -c ${quote(script)}`;
    this.#shell.write(`${Buffer.from(limited).toString("base64")}\n`);
    const output = (await this.#hear("\0")).slice(0, -1);
    return { output, code: Number(await this.#hear("\n")) };
  }

  /** Runs a script that must succeed, and returns what it prints. */
  async sh(script: string): Promise<string> {
    const { code, output } = await this.run(script);
    if (code === 0) return output.trim();
    const { output: log } = await this.run("journalctl --no-pager --lines 40 --output cat --unit gpumesh");
    throw new Error(`in the VM this ended with ${code}: ${script}\n${output}\n${log}`);
  }

  /** Shuts the system down as a user would, and waits until it is up again. */
  async reboot(): Promise<void> {
    await this.sh("systemctl reboot --no-block");
    await this.#hear("ready\0");
  }

  async close(): Promise<void> {
    const ended = once(this.#qemu, "close");
    this.#shell.destroy();
    if (this.#qemu.exitCode === null && this.#qemu.kill("SIGKILL")) await ended;
    rmSync(this.#folder, { recursive: true });
  }

  /** Returns what the VM's shell says next, up to and with `end`. */
  async #hear(end: string): Promise<string> {
    const endMs = performance.now() + ANSWER_MS_MAX;
    for (;;) {
      const at = this.#heard.indexOf(end);
      if (at >= 0) {
        const text = this.#heard.slice(0, at + end.length);
        this.#heard = this.#heard.slice(at + end.length);
        return text;
      }
      if (this.#qemu.exitCode !== null || performance.now() > endMs) throw new Error(this.#complaint());
      await sleep(20);
    }
  }

  #complaint(): string {
    const read = (name: string): string => readFileSync(join(this.#folder, name), "utf8").slice(-4_000);
    return `the VM does not answer. It said ${JSON.stringify(this.#heard)}\n${read("qemu.log")}\n${read("console")}`;
  }
}

/**
 * A single VM's clock counts its instructions, so that a busy machine makes nothing late in there. The clocks of
 * connected VMs must keep in step, so their kernels are told too high a frequency for the host's cycle counter.
 */
function chooseClock(cards: readonly Card[]): {
  readonly options: readonly string[][];
  readonly kernelWords: string;
} {
  if (cards.length === 0) return { options: [["icount", "shift=0"]], kernelWords: "" };
  const mhz = Number(/MHz\s*: (\d+)/.exec(readFileSync("/proc/cpuinfo", "utf8"))?.[1]);
  const khz = mhz * 1_000 * CLOCK_DIVISOR;
  return { options: [], kernelWords: `no_timer_check tsc=reliable tsc_early_khz=${khz}` };
}

/** qemu makes the socket when it starts. */
async function connect(path: string, qemu: ChildProcess): Promise<Socket> {
  for (;;) {
    const socket = createConnection(path);
    try {
      await once(socket, "connect");
      return socket;
    } catch (error) {
      if (qemu.exitCode !== null) throw error;
      await sleep(20);
    }
  }
}
