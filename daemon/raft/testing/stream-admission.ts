import type { PeerHello, PeerRefusal } from "../peers/peer-identity.ts";
import type { Introduction } from "../transport/transport.ts";

/** The most messages held until both ends have decided. Further ones are lost, which raft allows. */
const HELD_MAX = 1024;

/**
 * One stream of messages in a network inside one process. Messages are held until both ends have admitted each other,
 * then checked one by one. A refused member is told at once; over a real network it would learn this at its next dial.
 */
export class StreamAdmission {
  readonly #receiver: Introduction;
  readonly #sender: Introduction;
  readonly #hello: PeerHello;
  readonly #tell: (answer: () => void) => void;
  #state: "asked" | "open" | "over" = "asked";
  #held: (() => void)[] = [];

  /** @param tell carries an answer to the sender's process */
  constructor(receiver: Introduction, sender: Introduction, tell: (answer: () => void) => void) {
    this.#receiver = receiver;
    this.#sender = sender;
    this.#hello = sender.gate.hello();
    this.#tell = tell;
    this.#greet().catch(() => {
      // The log of one end has failed, and its member ends.
      this.#state = "over";
    });
  }

  /** Whether the stream has ended. A new one may then be tried. */
  get over(): boolean {
    return this.#state === "over";
  }

  /** @param batch the sender's newest synced batch, on which the message may depend */
  take(batch: number, deliver: () => void): void {
    if (this.#state === "asked" && this.#held.length < HELD_MAX) {
      this.#held.push(() => this.take(batch, deliver));
    }
    if (this.#state !== "open") return;
    const refusal = this.#receiver.gate.hear(this.#hello.member, this.#hello, batch);
    if (refusal === null) deliver();
    else this.#refuseSender(refusal);
  }

  async #greet(): Promise<void> {
    const refusal = await this.#receiver.gate.admit(this.#hello.member, this.#hello);
    if (refusal !== null) return this.#refuseSender(refusal);
    const answer = this.#receiver.gate.hello();
    this.#tell(() => this.#sender.admitted(answer.member));
    const unwanted = await this.#sender.gate.admit(answer.member, answer);
    if (unwanted !== null) return this.#refuseReceiver(answer.member, unwanted);
    this.#state = "open";
    for (const each of this.#held.splice(0)) each();
  }

  #refuseSender(refusal: PeerRefusal): void {
    this.#end();
    const { gate } = this.#receiver;
    gate.refusals.add(`the raft stream of member ${this.#hello.member}`, refusal);
    this.#tell(() => this.#sender.refused(gate.hello().member, refusal, gate.leads()));
  }

  #refuseReceiver(member: number, refusal: PeerRefusal): void {
    this.#end();
    const { gate } = this.#sender;
    gate.refusals.add(`to send to member ${member}`, refusal);
    this.#receiver.refused(this.#hello.member, refusal, gate.leads());
  }

  #end(): void {
    this.#state = "over";
    this.#held = [];
  }
}
