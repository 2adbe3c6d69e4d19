import type { Logger } from "../../../runtime/logger.ts";
import type { Environment } from "../environment.ts";
import { REFUSAL_REASONS } from "./peer-identity.ts";
import type { PeerRefusal, RefusalReason } from "./peer-identity.ts";

/** After a line about a peer and a reason, the next such line comes this much later, with the number of repetitions. */
const QUIET_MS = 60_000;
/** This many kinds of lines are remembered. Further kinds are only counted. */
const KINDS_MAX = 256;

export type RefusalCounts = Readonly<Record<RefusalReason, number>>;

interface Quiet {
  unsaid: number;
  readonly cancel: () => void;
}

/**
 * Counts refusals and logs why. It logs a kind at once the first time and rarely after that, because refused peers keep
 * trying.
 */
export class PeerRefusals {
  readonly #environment: Pick<Environment, "after">;
  readonly #log: Logger;
  readonly #counts = new Map<RefusalReason, number>();
  readonly #quiet = new Map<string, Quiet>();

  constructor(environment: Pick<Environment, "after">, log: Logger) {
    this.#environment = environment;
    this.#log = log;
  }

  get counts(): RefusalCounts {
    const pairs = REFUSAL_REASONS.map((reason) => [reason, this.#counts.get(reason) ?? 0]);
    // The keys are exactly the reasons.
    return Object.fromEntries(pairs) as Record<RefusalReason, number>;
  }

  /** @param what completes "refused ...", and names the peer */
  add(what: string, { reason, details }: PeerRefusal): void {
    this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + 1);
    const kind = `${what} ${reason}`;
    const quiet = this.#quiet.get(kind);
    if (quiet !== undefined) {
      quiet.unsaid++;
    } else if (this.#quiet.size < KINDS_MAX) {
      this.#log(`refused ${what}: ${details}`, "warn");
      this.#keepQuiet(kind, `refused ${what}: ${details}`);
    }
  }

  stop(): void {
    for (const { cancel } of this.#quiet.values()) cancel();
    this.#quiet.clear();
  }

  #keepQuiet(kind: string, line: string): void {
    const cancel = this.#environment.after(QUIET_MS, () => {
      const unsaid = this.#quiet.get(kind)?.unsaid ?? 0;
      this.#quiet.delete(kind);
      if (unsaid === 0) return;
      this.#log(`${line} (${unsaid} more in the last ${QUIET_MS / 1000} s)`, "warn");
      this.#keepQuiet(kind, line);
    });
    this.#quiet.set(kind, { unsaid: 0, cancel });
  }
}
