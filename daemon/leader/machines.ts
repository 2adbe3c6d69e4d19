import type { Logger } from "../../runtime/logger.ts";
import { defined } from "../../model/defined.ts";
import { nodeId, type PoolId } from "../../model/ids.ts";
import { findPlan, listChoices, type ProviderOptions } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import { isFirstStrayRefusal, type Problem } from "../../model/pool/pool-plan.ts";
import type { ProviderRecord } from "../../model/pool/provider.ts";
import type { VmOptions } from "../../model/pool/vm-options.ts";
import type { Command } from "../../model/command.ts";
import type { Done, Provider } from "../cloud/providers/provider.ts";
import { hashSecret, tokenOfRequest } from "../security/join-token.ts";
import type { Store } from "../state-store/store.ts";
import { Places, type Survey } from "./machine-places.ts";
import { machineSteps, TOKEN_VALID_MS } from "./machine-steps.ts";
import { Turns } from "./machine-turns.ts";
import { straySteps } from "./stray-steps.ts";
import { secretsOfProvider } from "../orders/open-secrets.ts";

/** What this daemon can do about machines. */
export interface MachineMaker {
  /** Null if this daemon has no such provider. `variables` are the values of the record's secrets. */
  provider(
    name: string,
    record: ProviderRecord | null,
    variables: Readonly<Record<string, string>>,
  ): Promise<Provider | null>;
  /** How a new machine joins with this token. */
  invite(
    name: string,
    token: { readonly id: string; readonly secret: string },
    vm?: VmOptions,
  ): {
    readonly joinToken: string;
    readonly userData: string;
  };
}

export interface MachinesOptions {
  readonly store: Store;
  readonly maker: MachineMaker;
  readonly now: () => number;
  readonly log: Logger;
}

/** At most this many machines of a provider are created or deleted at the same time. */
const CHANGES_MAX = 16;
/** How often a provider without machines is asked for those that came late. */
const IDLE_LIST_EVERY_MS = 300_000;

/** Has providers make and delete what the state says, while this daemon leads. Returns the stop function. */
export function startMachines(options: MachinesOptions): () => void {
  const ending = new AbortController();
  const rounds = new Map<string, Rounds>();
  const follow = (): void => {
    const { plans } = options.store.view().cloud;
    for (const { provider } of plans.values()) {
      const known = rounds.get(provider) ?? new Rounds(provider, options, ending.signal);
      rounds.set(provider, known);
      known.wake();
    }
  };
  const unwatch = options.store.watch(follow);
  follow();
  return () => {
    unwatch();
    ending.abort();
    for (const one of rounds.values()) one.stop();
  };
}

/** Asks one provider for its list again and again, and does what follows from it. */
class Rounds {
  readonly #name: string;
  readonly #options: MachinesOptions;
  readonly #signal: AbortSignal;
  readonly #places: Places;
  readonly #turns = new Turns();
  readonly #missed = new Map<string, number>();
  /** The machines that are being created or deleted now. */
  readonly #changing = new Set<string>();
  /** The deleted pools that waited for a list when a round last began or ended. */
  #confirming: readonly PoolId[] = [];
  #running = false;
  #isTroubled = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(name: string, options: MachinesOptions, signal: AbortSignal) {
    this.#name = name;
    this.#options = options;
    this.#signal = signal;
    this.#places = new Places(options.now);
    this.#start();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** Begins a round at once if a machine is to be created, or a deletion to be confirmed. */
  wake(): void {
    if (this.#signal.aborted || this.#running || this.#isTroubled || this.#changing.size >= CHANGES_MAX)
      return;
    const hasOrder = this.#own().some(
      ({ name, state }) => state.kind === "asked" && !this.#changing.has(name),
    );
    if (hasOrder || this.#unconfirmed().some((pool) => !this.#confirming.includes(pool))) this.#start();
  }

  #unconfirmed(): readonly PoolId[] {
    return [...this.#options.store.view().cloud.plans.values()]
      .filter(({ provider, leaving }) => provider === this.#name && leaving?.awaitsList)
      .map(({ pool }) => pool);
  }

  #own(): readonly Machine[] {
    const { plans, machines } = this.#options.store.view().cloud;
    return [...machines.values()].filter(
      ({ pool }) => plans.get(pool)?.provider === this.#name && !plans.get(pool)?.paused,
    );
  }

  /** Undefined if no pool of this provider has choices. */
  #listOptions(): readonly ProviderOptions[] | undefined {
    const plans = [...this.#options.store.view().cloud.plans.values()].filter(
      ({ provider }) => provider === this.#name,
    );
    const options = plans.flatMap(({ choices = [] }) => choices.map((choice) => choice.options));
    const hasPlain =
      plans.some(({ choices }) => !choices?.length) || this.#own().some(({ choice }) => choice === undefined);
    return options.length === 0 ? undefined : [...options, ...(hasPlain ? [{}] : [])];
  }

  #start(): void {
    clearTimeout(this.#timer);
    this.#running = true;
    this.#confirming = this.#unconfirmed();
    this.#round()
      .catch((error: unknown) => {
        if (!this.#signal.aborted) this.#options.log(`provider ${this.#name}: ${String(error)}`, "warn");
        return IDLE_LIST_EVERY_MS / 10;
      })
      .then((pauseMs) => {
        this.#running = false;
        if (!this.#signal.aborted) this.#timer = setTimeout(() => this.#start(), pauseMs);
      })
      .catch((error: unknown) => this.#options.log(String(error), "error"));
  }

  /** Resolves to the pause before the next round (ms). */
  async #round(): Promise<number> {
    const { store, maker, now } = this.#options;
    const { mesh, cloud } = store.view();
    if (mesh === null) return IDLE_LIST_EVERY_MS;
    const record = cloud.providers.get(this.#name) ?? null;
    const variables = record === null ? {} : secretsOfProvider(store.view(), record);
    const provider = await maker.provider(this.#name, record, variables);
    if (provider === null)
      return this.#suffer({ kind: "invalid", message: `this mesh has no provider ${this.#name}` });
    const [listedAt, choices] = [now(), this.#listOptions()];
    const listing = await this.#places.survey(choices ?? [{}], (places) =>
      provider.list(mesh.id, this.#signal, choices && places),
    );
    this.#signal.throwIfAborted();
    if (listing.kind === "failed") return this.#suffer(listing.problem);
    await this.#noteListFailures(listing);
    await this.#recover();
    const { settleMs, listEveryMs } = provider;
    const view = store.view();
    const whyUnlisted = (machine: Machine): Problem | undefined => listing.problemAt(this.#placeOf(machine));
    const look = { view, whyUnlisted, provider: this.#name, listed: listing.machines, listedAt, settleMs };
    const changes = new Map<string, () => Promise<void>>();
    for (const step of machineSteps({ ...look, missed: this.#missed, changing: this.#changing })) {
      if (step.kind === "propose") await this.#propose(step.command);
      else if (step.kind === "create")
        changes.set(step.machine.name, () => this.#create(provider, step.machine));
      else changes.set(step.name, () => this.#delete(provider, step.name, mesh.id, listing));
    }
    for (const command of straySteps(store.view(), this.#name, listing, this.#confirming, now()))
      await this.#propose(command);
    for (const [name, work] of this.#turns.due(changes, now())) this.#change(name, work);
    this.#confirming = this.#unconfirmed();
    const isWatchful =
      this.#confirming.length > 0 ||
      this.#own().length > 0 ||
      listing.machines.length > 0 ||
      choices?.some(listing.problemAt);
    return isWatchful ? listEveryMs : IDLE_LIST_EVERY_MS;
  }

  #change(name: string, work: () => Promise<void>): void {
    if (this.#changing.has(name) || this.#changing.size >= CHANGES_MAX) return;
    this.#changing.add(name);
    work()
      .finally(() => this.#changing.delete(name))
      .then(() => this.wake())
      .catch((error: unknown) => {
        if (!this.#signal.aborted) this.#options.log(`machine ${name}: ${String(error)}`, "warn");
      });
  }

  async #create(provider: Provider, machine: Machine): Promise<void> {
    const { name, pool, spot } = machine;
    const { store, maker, now, log } = this.#options;
    const { mesh, cloud } = store.view();
    const plan = findPlan(cloud.plans, machine);
    if (mesh === null || plan === undefined) return;
    const token = tokenOfRequest(mesh.authority.privateKeyPem, {
      user: "gpumesh",
      requestId: `machine ${name}`,
    });
    const at = now();
    await this.#propose({
      kind: "addJoinToken",
      at,
      id: token.id,
      secretHash: hashSecret(token.secret),
      expiresAt: at + TOKEN_VALID_MS,
      terms: { pool, node: name, uses: 1, by: "gpumesh", ...(spot ? { spot } : {}) },
    });
    log(`pool ${pool}: asking ${plan.provider} for machine ${name}`);
    const { size, gpus, cpus, memoryMiB } = plan.machine;
    const order = {
      name,
      mesh: mesh.id,
      pool,
      size,
      spot,
      gpus,
      cpus,
      memoryMiB,
      ...plan.vm,
      ...(plan.choice && { options: plan.choice.options }),
    };
    const done: Done = await provider.create(
      { ...order, ...maker.invite(name, token, plan.vm) },
      this.#signal,
    );
    this.#signal.throwIfAborted();
    if (done.kind === "done")
      return this.#propose({ kind: "noteMachine", at: now(), machine: name, is: "made" });
    const { problem } = done;
    log(`cannot create machine ${name}: ${problem.kind}: ${problem.message}`, "warn");
    // The provider may have made it all the same. Then the next list has it, and it is deleted.
    await this.#propose({
      kind: "giveUpMachine",
      at: now(),
      machine: name,
      reason: "the provider could not create it",
      atOnce: true,
      problem,
    });
  }

  async #delete(provider: Provider, name: string, mesh: string, survey: Survey): Promise<void> {
    const { store, now, log } = this.#options;
    const machine = store.view().cloud.machines.get(nodeId(name));
    const place = machine && this.#placeOf(machine);
    const places = place === undefined || survey.problemAt(place) ? survey.answered : [place];
    log(`asking ${this.#name} to delete machine ${name}`);
    const done = await provider.delete(name, mesh, this.#signal, this.#listOptions() && places);
    if (done.kind === "done") return this.#turns.noteDone(name, now());
    this.#turns.noteRefusal(name, now(), provider.listEveryMs);
    this.#signal.throwIfAborted();
    const { kind, message: cause } = done.problem;
    log(`cannot delete machine ${name}: ${kind}: ${cause}`, "warn");
    // Only the first refusal is recorded: its text may have a request id, and differ each time.
    const isFirst = machine
      ? machine.deleteRefusal === undefined
      : store
          .view()
          .cloud.plans.values()
          .some((plan) => isFirstStrayRefusal(plan, name));
    if (isFirst)
      await this.#propose({ kind: "noteMachine", at: now(), machine: nodeId(name), is: "undeleted", cause });
  }

  #placeOf(machine: Machine): ProviderOptions {
    return findPlan(this.#options.store.view().cloud.plans, machine)?.choice?.options ?? {};
  }

  async #noteListFailures({ problemAt }: Survey): Promise<void> {
    const { store, now } = this.#options;
    const plans = [...store.view().cloud.plans.values()].filter(({ provider }) => provider === this.#name);
    for (const { pool, choice, listFailure } of plans.flatMap(listChoices)) {
      const problem = problemAt(choice?.options ?? {}) ?? null;
      const place = defined({ choice: choice?.name });
      if ((problem === null) !== (listFailure === undefined))
        await this.#propose({ kind: "noteTrouble", at: now(), pool, place, problem });
    }
  }

  /** The provider has not answered. Resolves to the pause before it is asked again (ms). */
  async #suffer(problem: Problem): Promise<number> {
    const { store, now } = this.#options;
    this.#isTroubled = true;
    const { plans } = store.view().cloud;
    let until = now() + IDLE_LIST_EVERY_MS;
    for (const { provider, pool, trouble } of plans.values()) {
      if (provider !== this.#name) continue;
      if ((trouble?.until ?? 0) <= now())
        await this.#propose({ kind: "noteTrouble", at: now(), pool, problem });
      until = Math.min(until, store.view().cloud.plans.get(pool)?.trouble?.until ?? until);
    }
    return Math.max(1_000, until - now());
  }

  async #recover(): Promise<void> {
    const view = this.#options.store.view();
    const wasTroubled = this.#isTroubled;
    this.#isTroubled = false;
    for (const { provider, pool, trouble } of view.cloud.plans.values()) {
      if (provider !== this.#name || trouble === undefined) continue;
      // An earlier leader may have noted the outage. A trouble with `at` is a refused order.
      if (wasTroubled || trouble.at === undefined)
        await this.#propose({ kind: "noteTrouble", at: this.#options.now(), pool, problem: null });
    }
  }

  async #propose(command: Command): Promise<void> {
    const result = await this.#options.store.propose(command);
    if (result.kind === "refused" && result.code !== "stale")
      this.#options.log(`machines: ${command.kind} was refused: ${result.reason}`, "warn");
  }
}
