import { createHash } from "node:crypto";
import type { FromLeader } from "../../proto/gen/gpumesh/v1/FromLeader.ts";
import { encodedOnce } from "../../proto/load.ts";
import { isSameMember, type Directory, type Member } from "../mesh/members/directory.ts";
import { directoryMessage } from "../mesh/members/directory-wire.ts";

/** After a round of messages, changes are gathered for this long for each full hundred of daemons. */
const PAUSE_MS_A_HUNDRED = 200;

/** The directory between two of its changes. */
interface Edition {
  readonly members: readonly Member[];
  readonly digest: string;
  /** The messages that lead here, by the edition that a daemon has. */
  readonly messages: WeakMap<Edition, FromLeader>;
  readonly whole: () => FromLeader;
}

/**
 * Keeps the directories of all daemons like the leader's. Each gets only the members that have changed, and a large mesh
 * gathers changes. So however many machines join, the leader sends at most 500 short messages a second.
 */
export class DirectoryDeltas<Line> {
  readonly #directory: Directory;
  readonly #send: (line: Line, message: FromLeader) => void;
  /** The edition that each daemon has. */
  readonly #readers = new Map<Line, Edition>();
  /** Null after a change, until somebody needs it. */
  #edition: Edition | null = null;
  #pause: NodeJS.Timeout | null = null;

  constructor(directory: Directory, send: (line: Line, message: FromLeader) => void) {
    this.#directory = directory;
    this.#send = send;
  }

  /** Returns the stop function. */
  start(): () => void {
    const unfollow = this.#directory.onChange(() => {
      this.#edition = null;
      if (this.#pause === null) this.#tellAll();
    });
    return () => {
      unfollow();
      if (this.#pause !== null) clearTimeout(this.#pause);
    };
  }

  /**
   * Sends a daemon its first directory.
   *
   * @param known from its hello
   */
  add(line: Line, known: { readonly digest: string } | null): void {
    const newest = this.#newest();
    this.#readers.set(line, newest);
    this.#send(line, known?.digest === newest.digest ? this.#changesSince(newest) : newest.whole());
  }

  remove(line: Line): void {
    this.#readers.delete(line);
  }

  /** Sends a daemon what it lacks, without the pause. Returns whether there was anything. */
  deliver(line: Line): boolean {
    const known = this.#readers.get(line);
    const newest = this.#newest();
    if (known === undefined || known === newest) return false;
    this.#send(line, this.#changesSince(known));
    this.#readers.set(line, newest);
    return true;
  }

  #tellAll(): void {
    const told = [...this.#readers.keys()].filter((line) => this.deliver(line)).length;
    const pauseMs = Math.floor(told / 100) * PAUSE_MS_A_HUNDRED;
    this.#pause = pauseMs === 0 ? null : setTimeout(() => this.#tellAll(), pauseMs);
  }

  #newest(): Edition {
    if (this.#edition !== null) return this.#edition;
    const members = this.#directory.members();
    const digest = createHash("sha256").update(JSON.stringify(members)).digest("base64url");
    let message: FromLeader | undefined;
    const whole = (): FromLeader =>
      (message ??= encodedOnce("FromLeader", {
        directory: { ...directoryMessage(this.#directory), digest },
      }));
    this.#edition = { members, digest, messages: new WeakMap(), whole };
    return this.#edition;
  }

  #changesSince(earlier: Edition): FromLeader {
    const { members, digest, messages } = this.#newest();
    const known = messages.get(earlier);
    if (known !== undefined) return known;
    const before = new Map(earlier.members.map((member) => [member.number, member]));
    const changed = members.filter((member) => !isSameMember(member, before.get(member.number)));
    for (const { number } of members) before.delete(number);
    const changes = { gone: [...before.keys()] };
    const directory = { ...directoryMessage(this.#directory, changed), digest, changes };
    const message = encodedOnce("FromLeader", { directory });
    messages.set(earlier, message);
    return message;
  }
}
