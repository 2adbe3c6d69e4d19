import type { ClientContext } from "../client/context.ts";
import { openDaemonChannel, type DaemonChannel } from "../client/daemon-channel.ts";

/** Short, because an idle connection does not notice that its daemon has vanished. */
const IDLE_MS_MAX = 5_000;
const IDLE_CONNECTIONS_MAX = 64;

interface Idle {
  readonly key: string;
  readonly line: DaemonChannel;
  readonly expiry: NodeJS.Timeout;
}

/** Keeps connections between commands. Each serves one command at a time, so a slow reader holds up no other. */
export class ConnectionPool {
  readonly #idle = new Set<Idle>();

  /** As `openLine`, but `close` returns a working connection to the pool. */
  borrow(address: string, context: ClientContext): DaemonChannel {
    const key = [address, context.ca, context.certificate].join("\n");
    const idle = this.#idle.values().find((each) => each.key === key && each.line.ready());
    const line = idle === undefined ? openDaemonChannel(address, context) : this.#take(idle);
    return { ...line, close: () => this.#keep(key, line) };
  }

  close(): void {
    for (const idle of this.#idle) this.#take(idle).close();
  }

  #keep(key: string, line: DaemonChannel): void {
    if (!line.ready() || this.#idle.size >= IDLE_CONNECTIONS_MAX) return line.close();
    const idle: Idle = { key, line, expiry: setTimeout(() => this.#take(idle).close(), IDLE_MS_MAX).unref() };
    this.#idle.add(idle);
  }

  #take(idle: Idle): DaemonChannel {
    clearTimeout(idle.expiry);
    this.#idle.delete(idle);
    return idle.line;
  }
}
