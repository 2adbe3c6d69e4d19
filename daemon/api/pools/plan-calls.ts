import { status } from "@grpc/grpc-js";
import { z } from "zod";
import { nameLosses } from "../../../scheduler/explain/storage.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { describeTrouble } from "../../../scheduler/explain/supply.ts";
import { inOneLine, type Finding } from "../../../model/node/finding.ts";
import { CHOICES_MAX, recentTrouble, sumMachinePrices } from "../../../model/pool/choice.ts";
import { MACHINES_MAX, type Machine } from "../../../model/pool/machine.ts";
import { NAME_ALLOWED, NAME_PATTERN } from "../../../model/text/resource-name.ts";
import {
  IDLE_SECONDS_DEFAULT,
  describeLastFailure,
  type MachineShape,
  type PlanChange,
  type PoolPlan as Plan,
  type Range,
} from "../../../model/pool/pool-plan.ts";
import { findImageFault, findOptionFault } from "../../../model/pool/azure-account.ts";
import { LOCAL_PROVIDER } from "../../../model/pool/provider.ts";
import { vmOptions, withoutDefaults } from "../../../model/pool/vm-options.ts";
import { poolId } from "../../../model/ids.ts";
import type { ChangePoolReply } from "../../../proto/gen/gpumesh/v1/ChangePoolReply.ts";
import type { ChangePoolRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangePoolRequest.ts";
import type { CreatePoolReply } from "../../../proto/gen/gpumesh/v1/CreatePoolReply.ts";
import type { CreatePoolRequest__Output } from "../../../proto/gen/gpumesh/v1/CreatePoolRequest.ts";
import type { DeletePoolReply } from "../../../proto/gen/gpumesh/v1/DeletePoolReply.ts";
import type { DeletePoolRequest__Output } from "../../../proto/gen/gpumesh/v1/DeletePoolRequest.ts";
import type { Pool } from "../../../proto/gen/gpumesh/v1/Pool.ts";
import type { PoolPlan__Output } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import { catalogue } from "../../../state/artifacts/catalogue.ts";
import { lastCopies } from "../../../state/artifacts/plan.ts";
import { Visibility } from "../../../state/visibility.ts";
import type { Store } from "../../state-store/store.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { checkName, checkRequestId, freshStore, resultOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

const count = z.int().min(0).max(MACHINES_MAX);
/** The settings of a pool that users may give; the names are those of the command line. */
const words = z.object({
  provider: z.string().min(1).max(64),
  workspace: z.string().regex(NAME_PATTERN, NAME_ALLOWED),
  size: z.string().max(200),
  gpus: z.int().min(0).max(64),
  gpuName: z.string().max(200),
  cpus: z.int().min(1).max(10_000),
  memoryMib: z.int().min(1),
  pricePerHour: z.number().min(0),
  spotPricePerHour: z.number().min(0),
  gangWaitSeconds: z
    .int()
    .min(0)
    .max(30 * 86_400, "give at most 30 days"),
  dedicatedLeast: count,
  dedicatedMost: count,
  spotLeast: count,
  spotMost: count,
  idleSeconds: z
    .int()
    .min(1, "give 1 s or more")
    .max(30 * 86_400, "give at most 30 days"),
});

export async function createPool(
  context: ApiContext,
  { requestId, pool, plan }: CreatePoolRequest__Output,
): Promise<CreatePoolReply> {
  checkRequestId(requestId);
  checkName(pool);
  const store = await freshStore(context);
  const said = wordsOf(plan);
  const provider = providerOf(context, store, said.provider);
  const { cpus, memoryMib: memoryMiB } = said;
  if (cpus === undefined || memoryMiB === undefined)
    throw invalid("give the resources of one machine: --cpus and --memory, and --gpus if it has any");
  const { idleSeconds = IDLE_SECONDS_DEFAULT, workspace } = said;
  const made: Plan = {
    pool: poolId(pool),
    provider,
    machine: { size: "", gpus: 0, gpuName: "", cpus, memoryMiB, pricePerHour: null, ...toMachine(said) },
    ...admitChoices(context, provider, plan),
    ...mergeVmOptions(store, { provider }, plan),
    dedicated: { least: said.dedicatedLeast ?? 0, most: said.dedicatedMost ?? 0 },
    spot: { least: said.spotLeast ?? 0, most: said.spotMost ?? 0 },
    idleSeconds,
    ...(workspace !== undefined && { workspace }),
  };
  checkRanges(made);
  if (made.dedicated.most + made.spot.most === 0)
    throw invalid(
      "give the pool's minimum and maximum number of machines, such as --dedicated 0-4 or --spot 0-8",
    );
  await resultOf(store.propose({ kind: "createPool", at: context.now(), requestId, plan: made }));
  return {};
}

export async function changePool(
  context: ApiContext,
  { requestId, pool, change }: ChangePoolRequest__Output,
): Promise<ChangePoolReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  const known = planNamed(store, pool);
  const said = wordsOf(change);
  const machine = toMachine(said);
  const range = (before: Range, least: number | undefined, most: number | undefined): Range => ({
    least: least ?? before.least,
    most: most ?? before.most,
  });
  const made: PlanChange = {
    ...(said.provider === undefined ? {} : { provider: providerOf(context, store, said.provider) }),
    ...(Object.keys(machine).length === 0 ? {} : { machine: { ...known.machine, ...machine } }),
    ...mergeVmOptions(store, { ...known, provider: said.provider ?? known.provider }, change),
    ...admitChoices(context, said.provider ?? known.provider, change),
    dedicated: range(known.dedicated, said.dedicatedLeast, said.dedicatedMost),
    spot: range(known.spot, said.spotLeast, said.spotMost),
    idleSeconds: said.idleSeconds ?? known.idleSeconds,
  };
  checkRanges({ ...known, ...made });
  const own = store
    .view()
    .cloud.machines.values()
    .some((one) => one.pool === known.pool);
  if (made.provider !== undefined && made.provider !== known.provider && own)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `pool ${pool} still has machines from provider ${known.provider}: first run gpumesh pool resize ${pool} --dedicated 0 --spot 0`,
    );
  const command = {
    kind: "changePool",
    at: context.now(),
    requestId,
    pool: known.pool,
    change: made,
  } as const;
  await resultOf(store.propose(command));
  return {};
}

export async function deletePool(
  context: ApiContext,
  { requestId, pool, atOnce, awaitsList }: DeletePoolRequest__Output,
): Promise<DeletePoolReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  if (store.view().answerTo(requestId) !== null) return {};
  const { pool: id } = planNamed(store, pool);
  const view = store.view();
  const going = [...view.cloud.machines.values()].flatMap((one) => (one.pool === id ? one.name : []));
  const kept = going.find((name) => (view.nodes.get(name)?.vote ?? "barred") !== "barred");
  if (kept !== undefined)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `cannot delete pool ${id}: its node ${kept} may vote. First run: gpumesh mesh demote ${kept}`,
    );
  const lost = atOnce ? lastCopies(view, catalogue(view, context.now(), going).values(), ...going) : [];
  const how = { atOnce, ...(awaitsList && { awaitsList }) };
  await resultOf(store.propose({ kind: "deletePool", at: context.now(), requestId, pool: id, ...how }));
  return { lost: nameLosses(lost) };
}

/** What the mesh makes for the pool, and why it may not. */
export function presentPlan(
  plan: Plan | undefined,
  machines: Iterable<Machine>,
  stays: ReadonlyMap<string, Finding>,
  now: number,
): Pick<Pool, "plan" | "machines" | "trouble" | "leaving" | "costPerHour"> {
  if (plan === undefined) return {};
  const { provider, machine, dedicated, spot, idleSeconds, workspace = "", leaving } = plan;
  const texts = new Map([...stays].map(([name, finding]) => [name, inOneLine(finding)]));
  const list = plan.choices?.map((choice) => ({
    ...presentMachine(choice.machine),
    name: choice.name,
    options: choice.options,
    trouble: choice.listFailure ?? recentTrouble(choice, now)?.message ?? choice.failures?.cause ?? "",
  }));
  const own = [...machines].filter(({ pool }) => pool === plan.pool);
  const paid = own.filter(({ state }) => state.kind !== "asked");
  const recorded = own.map(({ name, spot: isSpot, state, idleSince, choice }) => ({
    name,
    ...given({ choice, stays: texts.get(name) }),
    spot: isSpot,
    state: state.kind,
    sinceMs: state.since,
    reason: state.kind === "unwanted" ? state.reason : "",
    idleSinceMs: idleSince ?? 0,
  }));
  const strays = (plan.strays ?? []).map((name) => ({
    name,
    state: "unrecorded",
    ...given({ stays: texts.get(name) }),
  }));
  return {
    plan: {
      provider,
      ...presentMachine(machine),
      ...given({ gangWaitSeconds: plan.gangWaitSeconds, choices: list && { list } }),
      dedicatedLeast: dedicated.least,
      dedicatedMost: dedicated.most,
      spotLeast: spot.least,
      spotMost: spot.most,
      idleSeconds,
      workspace,
      ...plan.vm,
    },
    machines: [...recorded, ...strays],
    ...given({ costPerHour: sumMachinePrices(plan, paid) }),
    trouble: describeTrouble(plan, now) || describeLastFailure(plan),
    leaving: leaving !== undefined,
  };
}

export function planNamed(store: Store, pool: string, visibility = new Visibility(store.view(), null)): Plan {
  const { plans } = store.view().cloud;
  const plan = plans.get(poolId(pool));
  if (plan !== undefined) return plan;
  const known = [...plans.keys()].filter((name) => visibility.showsPool(name));
  throw new CallError(
    status.NOT_FOUND,
    known.length === 0
      ? `pool ${pool} is not autoscaled; to create an autoscaled pool: gpumesh pool create ${pool}`
      : unknownName("autoscaled pool", pool, known.toSorted()),
  );
}

/** The provider that users name, or else the only one. */
function providerOf({ ownProviders }: ApiContext, store: Store, named: string | undefined): string {
  const known = [...store.view().cloud.providers.keys(), ...ownProviders].toSorted();
  const [only] = known;
  if (only === undefined)
    throw new CallError(
      status.FAILED_PRECONDITION,
      "this mesh has no machine provider yet. To add one: gpumesh provider set NAME FOLDER (see docs/operating/providers.md)",
    );
  if (named === undefined && known.length > 1)
    throw invalid(`the mesh has several providers; choose one: --provider ${known.join(" or ")}`);
  if (named !== undefined && !known.includes(named))
    throw new CallError(status.NOT_FOUND, unknownName("provider", named, known));
  return named ?? only;
}

type Words = { readonly [K in keyof z.infer<typeof words>]?: z.infer<typeof words>[K] | undefined };

function wordsOf(plan: PoolPlan__Output | null): Words {
  return parse(words.partial(), given({ ...plan }));
}

function toMachine({
  size,
  gpus,
  gpuName,
  cpus,
  memoryMib,
  pricePerHour,
  spotPricePerHour,
}: Words): Partial<MachineShape> {
  return given({ size, gpus, gpuName, cpus, memoryMiB: memoryMib, pricePerHour, spotPricePerHour });
}

function presentMachine({ memoryMiB, pricePerHour, ...same }: Partial<MachineShape>) {
  return given({ ...same, memoryMib: memoryMiB, pricePerHour: pricePerHour ?? undefined });
}

/** Providers put them on command lines, so no value looks like an option. */
const providerOptions = z
  .record(z.string().regex(/^[a-z][\w-]{0,63}$/i), z.string().regex(/^[^\s-]\S{0,499}$/, "must be one word"))
  .refine((options) => Object.keys(options).length <= 16, "a choice has at most 16 options");

function admitChoices(
  context: ApiContext,
  provider: string,
  plan: PoolPlan__Output | null,
): Pick<Plan, "choices" | "gangWaitSeconds"> {
  const { gangWaitSeconds, spotPricePerHour } = wordsOf(plan);
  const list = plan?.choices?.list;
  if ((list ?? gangWaitSeconds ?? spotPricePerHour) === undefined) return {};
  if ((list?.length ?? 0) > CHOICES_MAX) throw invalid(`give at most ${CHOICES_MAX} choices`);
  const record = storeOf(context).view().cloud.providers.get(provider);
  const choices = list?.map((said) => {
    const [machine, options] = [toMachine(wordsOf(said)), parse(providerOptions, said.options)];
    const name = Object.entries(given({ size: machine.size, ...options }))
      .map((pair) => pair.join("="))
      .toSorted()
      .join(",");
    const fault = record !== undefined && "azure" in record ? findOptionFault(record.azure, options) : null;
    if (fault !== null) throw invalid(`the choice ${name}: ${fault}`);
    return { name, machine, options };
  });
  if (choices?.some(({ name }, nth) => name === "" || choices.findIndex((one) => one.name === name) < nth))
    throw invalid("each choice needs a size or options of its own, such as zone=a");
  return given({ choices, gangWaitSeconds });
}

/** The pool's options with this change; empty for a pool that never had any. */
function mergeVmOptions(
  store: Store,
  before: Pick<Plan, "provider" | "vm">,
  change: PoolPlan__Output | null,
): Pick<Plan, "vm"> {
  const vm = parse(vmOptions, withoutDefaults({ ...before.vm, ...given({ ...change }) }));
  if (Object.keys(vm).length === 0) return before.vm === undefined ? {} : { vm };
  if (vm.powerOffAfterSeconds !== undefined && before.provider === LOCAL_PROVIDER)
    throw invalid("the machines of provider local are only processes: leave out --power-off-after");
  if (vm.availabilitySet !== undefined && vm.scaleSet !== undefined)
    throw invalid("availabilitySet: a VM cannot be in both an availability set and a scale set");
  const record = store.view().cloud.providers.get(before.provider);
  const fault = record !== undefined && "azure" in record ? findImageFault({ ...record.azure, ...vm }) : null;
  if (fault !== null) throw invalid(fault);
  return { vm };
}

function parse<T>(schema: z.ZodType<T>, fields: object): T {
  const said = schema.safeParse(fields);
  if (said.success) return said.data;
  const [issue] = said.error.issues;
  throw invalid(`${issue?.path.join(".")}: ${issue?.message}`);
}

/** Without the fields that are undefined. */
function given<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

function checkRanges({ dedicated, spot }: Pick<Plan, "dedicated" | "spot">): void {
  for (const [name, { least, most }] of [
    ["--dedicated", dedicated],
    ["--spot", spot],
  ] as const)
    if (least > most) throw invalid(`${name} ${least}-${most}: the minimum is above the maximum`);
}

function invalid(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}
