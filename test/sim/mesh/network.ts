import type { Peers } from "../../../daemon/mesh/peers.ts";
import { loadMesh } from "../../../proto/load.ts";
import type { Clock } from "../clock.ts";
import type { Process } from "../process.ts";
import type { Random } from "../random.ts";
import type { Verdict } from "../verdict.ts";
import { Call } from "./call.ts";
import type { CallEnd, Method, Port } from "./call.ts";
import { Connection } from "./connection.ts";
import { Links } from "./links.ts";
import type { Scenario } from "./scenario.ts";

const SILENT_DEATH_NOTICED_MS = [10_000, 15_000] as const;

const METHODS = Object.values(loadMesh().Peer.service) as unknown as readonly (Method & {
  readonly originalName: string;
})[];

type Done = (error: Error | null, reply?: unknown) => void;

/** The calls between daemons. */
export class MeshNetwork {
  readonly links: Links;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #verdict: Verdict;
  readonly #ports = new Map<string, Port>();
  readonly #connections = new Set<Connection>();
  readonly #relays: boolean;

  constructor(
    clock: Clock,
    random: Random,
    verdict: Verdict,
    { delayMs, relays }: Pick<Scenario, "delayMs" | "relays">,
  ) {
    this.#relays = relays;
    this.#clock = clock;
    this.#random = random;
    this.#verdict = verdict;
    const onDead = (from: string, to: string): void => this.reset(from, to);
    this.links = new Links({ clock, random, verdict, delayMs, onDead });
  }

  /** From now on this process answers for the machine. */
  listen(name: string, port: Port): void {
    this.#ports.set(name, port);
  }

  /** How a daemon's process calls others. As in `Peers` there is one connection to each, opened on first use. */
  peersOf(name: string, process: Process): Peers {
    const open = new Map<string, Connection>();
    const drop = (to: string): void => {
      open.get(to)?.hangUp();
      open.delete(to);
    };
    const peers = {
      drop: (to: string) => (drop(to), true),
      connection: (to: string) => {
        let connection = open.get(to);
        if (connection === undefined || connection.isOver) {
          connection = this.#connect(process, [name, to]);
          open.set(to, connection);
        }
        return { peer: this.#client(process, connection) };
      },
      connectionThrough: (through: string, to: string) => {
        if (!this.#relays) return Promise.reject(new Error("12 UNIMPLEMENTED"));
        const connection = this.#connect(process, [name, through, to]);
        this.#verdict.mark("leader called through another member");
        return Promise.resolve({
          peer: this.#client(process, connection),
          close: () => connection.hangUp(),
        });
      },
    };
    // The simulation uses nothing else of `Peers`.
    return peers as unknown as Peers;
  }

  /** Breaks all connections between the two, and loses everything in transit. */
  reset(one: string, other: string): void {
    for (const connection of this.#connections) if (connection.isBetween(one, other)) connection.breakOff();
    this.#verdict.mark("stream reset");
  }

  /** The process has ended, and its machine tells every connected machine. */
  ended(name: string): void {
    this.#ports.delete(name);
    for (const connection of this.#connections) if (connection.isAt(name)) connection.endAt(name);
  }

  /** The machine has lost its power, and nobody is told. */
  loseSupply(name: string): void {
    this.#ports.delete(name);
    for (const connection of this.#connections) {
      if (!connection.isAt(name)) continue;
      connection.loseSupply(name);
      this.#clock.after(this.#random.between(...SILENT_DEATH_NOTICED_MS), () => connection.breakOff());
    }
  }

  #connect(client: Process, path: readonly string[]): Connection {
    for (const connection of this.#connections) if (connection.isOver) this.#connections.delete(connection);
    const processOf = (name: string): Process | null => this.#ports.get(name)?.process ?? null;
    const connection = new Connection({ client, path, links: this.links, processOf });
    this.#connections.add(connection);
    return connection;
  }

  /** A client for all calls of the service, over this connection. */
  #client(caller: Process, connection: Connection): Readonly<Record<string, unknown>> {
    const open = (method: Method): CallEnd => {
      const port = (): Port | undefined => this.#ports.get(connection.server);
      return new Call({ method, connection, caller, port }).client;
    };
    return Object.fromEntries(
      METHODS.map((method) => [
        method.originalName,
        method.requestStream
          ? () => open(method)
          : (request: object, options: { readonly deadline?: number }, done: Done) =>
              ask(open(method), caller, request, options.deadline, done),
      ]),
    );
  }
}

/** A call with one request and one reply. */
function ask(
  call: CallEnd,
  caller: Process,
  request: object,
  deadline: number | undefined,
  done: Done,
): CallEnd {
  let isOver = false;
  const settle: Done = (error, reply) => {
    if (isOver) return;
    isOver = true;
    cancel?.();
    done(error, reply);
  };
  const cancel =
    deadline === undefined
      ? undefined
      : caller.environment.after(deadline - caller.machine.wallMs(), () => {
          settle(new Error("4 DEADLINE_EXCEEDED"));
          call.cancel();
        });
  call.on("data", (reply) => settle(null, reply));
  call.on("error", (error) => settle(error as Error));
  call.write(request);
  return call;
}
