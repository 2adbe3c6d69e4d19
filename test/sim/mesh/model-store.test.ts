import { setImmediate as nextTurn } from "node:timers/promises";
import { vi } from "vitest";
import { storeContract } from "../../../daemon/state-store/testing/store-contract.ts";
import { Clock } from "../clock.ts";
import { MachineClock } from "../machine-clock.ts";
import { Process } from "../process.ts";
import { Random } from "../random.ts";
import { Consensus } from "./consensus.ts";

const VOTERS = [1, 2, 3];
const EVENTS_PER_TURN = 50;

storeContract("ModelStore", async () => {
  const random = new Random("contract");
  const clock = new Clock(random);
  let isCut = false;
  let isClosed = false;
  const consensus = new Consensus({
    clock,
    random,
    isOpen: () => !isCut,
    roundMs: 1,
    voters: VOTERS,
    meshBootstrap: [],
    onProposed: () => undefined,
    onCommand: (_command, apply) => apply(),
    onElected: () => undefined,
  });
  const stores = VOTERS.map((voter) => {
    return consensus.join(voter, new Process(clock, random, new MachineClock(clock, 1)));
  });
  const pass = async (): Promise<void> => {
    while (!isClosed) {
      let events = 0;
      await clock.run(() => ++events === EVENTS_PER_TURN);
      await nextTurn();
    }
  };
  const passing = pass();
  const store = await vi.waitUntil(() => stores.find(({ leads }) => leads));
  return {
    store,
    depose: async () => {
      isCut = true;
      await vi.waitUntil(() => !store.leads);
    },
    close: () => {
      isClosed = true;
      return passing;
    },
  };
});
