import type { Daemon } from "./daemon.ts";

const LOOK_INTERVAL_MS = 200;
/** A voter that has heard a leader within this time votes for no other. */
const LOYAL_MS = 500;
const ELECTION_TIMEOUT_MS_MIN = 600;
const ELECTION_TIMEOUT_MS_MAX = 1_500;

/** A member of the consensus, as far as terms matter. Votes take no time. */
export class Voter {
  readonly #daemon: Daemon;
  /** On disk: the voter confirms no leader of an earlier term. */
  #promised = 0;
  #heardAtMs = 0;
  #electionTimeoutMs = 0;

  constructor(daemon: Daemon) {
    this.#daemon = daemon;
  }

  start(): void {
    this.#heard();
    this.#daemon.machine.every(LOOK_INTERVAL_MS, () => this.#look());
  }

  /** Whether this voter follows the leader of this term. */
  hear(term: number): boolean {
    if (term < this.#promised) return false;
    this.#promised = term;
    this.#heard();
    return true;
  }

  /** Starts an election if this voter hears no leader and reaches a majority that hears none either. */
  #look(): void {
    if (this.#silentMs < this.#electionTimeoutMs) return;
    this.#heard();
    const { machine, world } = this.#daemon;
    const others = world.voters.filter(({ machine: other, voter }) => {
      const isInReach = world.network.openSinceMs(machine.id, other.id) < Infinity;
      return other !== machine && other.isAwake && isInReach && voter.#silentMs >= LOYAL_MS;
    });
    const majority = [this.#daemon, ...others].slice(0, world.majority);
    if (majority.length < world.majority) return;
    const term = 1 + Math.max(...majority.map(({ voter }) => voter.#promised));
    for (const { voter } of majority) voter.hear(term);
    this.#daemon.lead(term);
  }

  get #silentMs(): number {
    return this.#daemon.machine.monotonicMs - this.#heardAtMs;
  }

  #heard(): void {
    this.#heardAtMs = this.#daemon.machine.monotonicMs;
    this.#electionTimeoutMs = this.#daemon.random.between(ELECTION_TIMEOUT_MS_MIN, ELECTION_TIMEOUT_MS_MAX);
  }
}
