import { encodeSingleStep } from "../../daemon/raft/consensus/change-entry.ts";
import type { Entry } from "../../daemon/raft/consensus/entry.ts";
import { WAITING_READS_MAX } from "../../daemon/raft/consensus/heartbeats.ts";
import type { Message } from "../../daemon/raft/consensus/message.ts";
import { Random } from "../sim/random.ts";
import { DrivenTwin } from "./driven-twin.ts";
import type { OldCore } from "./old-core.ts";
import { forgeMessage, randomBytes, randomChange, randomSettings } from "./random-inputs.ts";
import { Stopped } from "./twin.ts";

const EVENTS = 2000;
/** The chances of the events, the partition and the slow disk change after this many events. */
const PHASE_EVENTS = 125;
const IN_FLIGHT_MAX = 60;
const OLD_MESSAGES_MAX = 200;

type Event = readonly [weight: number, act: (member: DrivenTwin) => void];

/** Runs a group of twins through the events of one seed. Throws at the first difference. */
export function runRandomGroup(old: OldCore, seed: number): void {
  new RandomGroup(old, seed).run();
}

class RandomGroup {
  readonly #random: Random;
  readonly #members: readonly DrivenTwin[];
  /** Forged messages may stop a member. Without them, that is a failure. */
  readonly #forges: boolean;
  /** The chance that effects are taken after an input. The daemon takes those of many inputs together. */
  readonly #takeChance: number;
  #floodsReads: boolean;
  readonly #inFlight: Message[] = [];
  readonly #oldMessages: Message[] = [];
  #cutOff: readonly DrivenTwin[] = [];
  #slowDisk: DrivenTwin | null = null;
  #active: DrivenTwin | null = null;

  constructor(old: OldCore, seed: number) {
    const random = new Random(`group ${seed}`);
    this.#random = random;
    this.#forges = seed % 2 === 1;
    this.#floodsReads = seed % 50 === 0;
    this.#takeChance = random.pick([1, 1, 1, 0.5]);
    const settings = randomSettings(random);
    const voters = random.pick([1, 2, 3, 3, 3, 4, 5]);
    const first = Array.from({ length: voters }, (_, nth): Entry => {
      const payload = encodeSingleStep({ type: "ConfChangeAddNode", nodeId: nth + 1 });
      return { index: nth + 1, term: 1, ...payload };
    });
    this.#members = Array.from({ length: voters + random.below(3) }, (_, nth) => {
      const entries = nth < voters ? first : [];
      return new DrivenTwin(old, { ...settings, id: nth + 1 }, entries, (sent) => this.#inFlight.push(sent));
    });
  }

  run(): void {
    for (let done = 0; done < EVENTS; done += PHASE_EVENTS) {
      const events = this.#beginPhase();
      const total = events.reduce((sum, [weight]) => sum + weight, 0);
      for (let count = 0; count < PHASE_EVENTS; count++) {
        let rest = this.#random.next() * total;
        const event = events.find(([weight]) => (rest -= weight) < 0);
        if (event !== undefined) this.#happen(event[1]);
      }
    }
  }

  #happen(act: Event[1]): void {
    try {
      act(this.#choose(this.#random.pick(this.#members)));
      if (this.#random.chance(this.#takeChance)) this.#active?.carryOutEffects();
    } catch (error) {
      if (!(error instanceof Stopped && this.#forges)) throw error;
      this.#active?.restart();
    }
  }

  #choose(member: DrivenTwin): DrivenTwin {
    this.#active = member;
    return member;
  }

  /** Mostly a leader, if there is one. */
  #leaderOr(member: DrivenTwin): DrivenTwin {
    const leaders = this.#members.filter(({ twin }) => twin.core.status().role === "leader");
    return this.#choose(
      leaders.length > 0 && this.#random.chance(0.85) ? this.#random.pick(leaders) : member,
    );
  }

  #beginPhase(): readonly Event[] {
    const random = this.#random;
    const count = this.#members.length;
    const someId = (): number => 1 + random.below(count + 1);
    const sometimes = (weight: number): number => weight * random.pick([0, 0, 1, 3]);
    if (random.chance(0.5)) this.#cutOff = this.#members.filter(() => random.chance(0.15));
    this.#slowDisk = random.chance(0.3) ? random.pick(this.#members) : null;
    for (const member of this.#members) member.appliesSlowly = random.chance(0.15);
    return [
      [50, () => this.#deliver()],
      [30, () => this.#finishWrites()],
      [random.pick([4, 10, 25]), ({ twin }) => twin.tick(random.next())],
      [4, (member) => member.reportApplied()],
      [sometimes(4), (member) => this.#propose(this.#leaderOr(member))],
      [sometimes(1.5), (member) => this.#leaderOr(member).twin.proposeChange(randomChange(random, count))],
      [sometimes(1.5), (member) => this.#read(random.chance(0.5) ? this.#leaderOr(member) : member)],
      [sometimes(0.4), (member) => this.#leaderOr(member).twin.transferLead(someId())],
      [sometimes(0.5), ({ twin }) => twin.campaign()],
      [sometimes(0.5), ({ twin }) => twin.forgetLeader()],
      [sometimes(0.5), (member) => this.#leaderOr(member).twin.messageLost(someId())],
      [1, (member) => this.#leaderOr(member).twin.snapshotEnded(someId(), random.chance(0.5))],
      [sometimes(3), (member) => member.compact(random.pick([0, 0, 1, 5]))],
      [sometimes(0.3), (member) => member.restart()],
      [sometimes(2), () => this.#inFlight.splice(random.below(this.#inFlight.length), 1)],
      [sometimes(2), () => this.#repeat()],
      [this.#forges ? sometimes(3) : 0, (member) => this.#forge(member)],
    ];
  }

  #deliver(): void {
    const random = this.#random;
    this.#inFlight.splice(0, this.#inFlight.length - IN_FLIGHT_MAX);
    const [sent] = this.#inFlight.splice(random.chance(0.8) ? 0 : random.below(this.#inFlight.length), 1);
    if (sent === undefined) return;
    this.#oldMessages[Math.min(this.#oldMessages.length, random.below(OLD_MESSAGES_MAX))] = sent;
    if (!this.#cutOff.some(({ id }) => id === sent.from || id === sent.to)) this.#receive(sent);
  }

  #receive(sent: Message): void {
    const receiver = this.#members[sent.to - 1];
    if (receiver !== undefined) this.#choose(receiver).twin.receive(sent);
  }

  #repeat(): void {
    if (this.#oldMessages.length > 0) this.#receive(this.#random.pick(this.#oldMessages));
  }

  #forge(member: DrivenTwin): void {
    const model = this.#random.chance(0.5) ? this.#inFlight.find(({ to }) => to === member.id) : undefined;
    const forged = forgeMessage(this.#random, member, this.#members.length, model);
    if (forged !== null) this.#receive(forged);
  }

  #finishWrites(): void {
    const writing = this.#members.filter((member) => member.hasWrites && member !== this.#slowDisk);
    if (writing.length > 0)
      this.#choose(this.#random.pick(writing)).finishWrites(this.#random.pick([1, 1, 2, 50]));
  }

  #propose({ twin }: DrivenTwin): void {
    twin.propose(Array.from({ length: this.#random.pick([1, 1, 2, 5]) }, () => randomBytes(this.#random)));
  }

  #read({ twin }: DrivenTwin): void {
    const floods = this.#floodsReads && twin.core.status().role === "leader";
    if (floods) this.#floodsReads = false;
    for (let left = floods ? WAITING_READS_MAX + 2 : 1; left > 0; left--)
      twin.read(randomBytes(this.#random));
  }
}
