import { once } from "node:events";
import { createServer } from "node:http";
import type { ListenOptions } from "node:net";
import { json } from "node:stream/consumers";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { CleanMachine } from "./clean-machines.ts";

interface Order {
  readonly name: string;
  readonly userData: string;
}

/** The programs of the provider for a `Cloud`, which curl reaches with these words. */
export function providerPrograms(target: string): Record<"create" | "delete" | "list", string> {
  const program = (task: string): string => `#!/bin/sh\nexec curl -sS --data-binary @- ${target}/${task}\n`;
  return { create: program("create"), delete: program("delete"), list: program("list") };
}

/** Rents clean machines to an autoscaling pool. Each installs itself from the pool's first-boot script. */
export class Cloud {
  /** The machines that exist, by name. */
  readonly rented = new Map<string, CleanMachine>();
  readonly #free: CleanMachine[];
  readonly #bootLog: string;
  readonly #say: (line: string) => void;
  readonly #calls = new SerialQueue();
  readonly #server = createServer((request, response) => {
    json(request)
      .then((order) => this.#calls.run(() => this.#answer(request.url, order as Order)))
      .then((answer) => response.end(JSON.stringify(answer)))
      .catch((error: unknown) => response.end(String(error)));
  });

  /** @param bootLog the file of a machine that gets the output of its first-boot script */
  constructor(machines: readonly CleanMachine[], bootLog: string, say: (line: string) => void) {
    this.#free = [...machines];
    this.#bootLog = bootLog;
    this.#say = say;
  }

  async open(place: ListenOptions): Promise<void> {
    await Promise.all(this.#free.map((machine) => machine.wipe()));
    await once(this.#server.listen(place), "listening");
  }

  close(): Promise<void> {
    return this.#calls.run(async () => this.#server.close().closeAllConnections());
  }

  async #answer(task: string | undefined, order: Order): Promise<object> {
    if (task === "/create") return this.#create(order);
    if (task === "/delete") return this.#delete(order);
    return { vms: [...this.rented.keys()].map((name) => ({ name, state: "running" })) };
  }

  async #create({ name, userData }: Order): Promise<object> {
    if (this.rented.has(name)) return {};
    const machine = this.#free.shift();
    if (machine === undefined) return { error: { kind: "passing", message: "all machines are in use" } };
    this.#say(`the pool creates ${name}`);
    await machine.on();
    this.rented.set(name, machine);
    void machine.type(`exec >>${this.#bootLog} 2>&1\n${userData}`);
    return {};
  }

  async #delete({ name }: Order): Promise<object> {
    const machine = this.rented.get(name);
    if (machine === undefined) return {};
    this.#say(`the pool deletes ${name}`);
    await machine.wipe();
    this.rented.delete(name);
    this.#free.push(machine);
    return {};
  }
}
