import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import type { Mesh } from "../../cli/client/client.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Host } from "./host.ts";
import { say } from "./time.ts";

export const POOL = "cloud";

interface Order {
  readonly name: string;
  readonly userData: string;
}

/** The provider of an autoscaling pool. It has one machine, which installs itself from the pool's first-boot script. */
export class Cloud {
  readonly #host: Host;
  readonly #calls = new SerialQueue();
  #machine: string | null = null;

  constructor(host: Host) {
    this.#host = host;
  }

  /** The name of the machine while it exists. */
  get machine(): string | null {
    return this.#machine;
  }

  async open(mesh: Mesh, address: string): Promise<void> {
    await this.#wipe();
    const server = createServer((request, response) => {
      json(request)
        .then((order) => this.#calls.run(() => this.#answer(request.url, order as Order)))
        .then((answer) => response.end(JSON.stringify(answer)))
        .catch((error: unknown) => response.end(String(error)));
    });
    await once(server.listen(80, address), "listening");
    const program = (task: string): string =>
      `#!/bin/sh\nexec curl -sS --data-binary @- http://${address}/${task}\n`;
    await mesh.setProvider(POOL, {
      create: program("create"),
      delete: program("delete"),
      list: program("list"),
    });
    await mesh.createPool(POOL, { provider: POOL, spotMost: 1, cpus: 1, memoryMib: 1_024, idleSeconds: 30 });
  }

  async #answer(task: string | undefined, { name, userData }: Order): Promise<object> {
    if (task === "/list")
      return { vms: this.#machine === null ? [] : [{ name: this.#machine, state: "running" }] };
    if (task === "/create" && name !== this.#machine) {
      if (this.#machine !== null)
        return { error: { kind: "passing", message: "the only machine is in use" } };
      say(`the pool creates ${name}`);
      await this.#host.machine.on();
      this.#machine = name;
      void this.#host.machine.type(`exec >>/chaos/logs/first-boot.log 2>&1\n${userData}`);
    }
    if (task === "/delete" && name === this.#machine) {
      say(`the pool deletes ${name}`);
      await this.#wipe();
    }
    return {};
  }

  async #wipe(): Promise<void> {
    await this.#host.machine.wipe();
    this.#machine = null;
  }
}
