import { listChoices, type ChosenPlan } from "../../model/pool/choice.ts";
import type { ProviderCheck, ProviderSetup } from "../../model/pool/provider.ts";
import type { Done, Listing, Provider } from "./providers/provider.ts";

type Outcome = Pick<ProviderCheck, "result" | "message">;

/** Tries all that the pools need of their provider, short of renting a machine. */
export async function* checkProvider(
  provider: Provider,
  { mesh, record, variables, plans }: ProviderSetup,
  signal: AbortSignal,
): AsyncGenerator<ProviderCheck> {
  const missing = record.secrets.filter(({ name }) => !variables[name]);
  for (const { name, kept } of missing) {
    const message = `the mesh has no secret ${kept}: run gpumesh secret set ${kept}`;
    yield { subject: name, check: "secret", result: "failed", message };
  }
  if (missing.length > 0) return;
  if (plans.length === 0)
    yield { subject: "its defaults", check: "list", ...outcomeOf(await provider.list(mesh, signal)) };

  const { keys, hasDryRun } = readDeclarations("programs" in record ? record.programs.create : "");
  for (const plan of plans.flatMap(listChoices)) {
    const { pool, choice } = plan;
    const subject = choice === undefined ? `pool ${pool}` : `pool ${pool}, ${choice.name}`;
    if (choice !== undefined)
      yield { subject, check: "keys", ...checkKeys(Object.keys(choice.options), keys) };
    const listing = await provider.list(mesh, signal, choice && [choice.options]);
    yield { subject, check: "list", ...outcomeOf(listing) };
    if (listing.kind === "failed") continue;
    for (const kind of kindsOf(plan)) {
      const outcome: Outcome = hasDryRun
        ? outcomeOf(await provider.create(dryOrder(plan, mesh, kind === "spot"), signal))
        : { result: "skipped", message: "the provider has no dry run" };
      yield { subject, check: `create ${kind}`, ...outcome };
    }
  }
}

/** They are read from the script's text. Running it to ask would rent a machine, if it does not know the question. */
function readDeclarations(create: string) {
  return {
    keys: /^# gpumesh: keys (.+)$/m.exec(create)?.[1]?.trim().split(/\s+/),
    hasDryRun: /^# gpumesh: dry-run$/m.test(create),
  };
}

function checkKeys(keys: readonly string[], known: readonly string[] | undefined): Outcome {
  if (known === undefined) return { result: "skipped", message: "the provider does not declare its keys" };
  const unknown = keys.filter((key) => !known.includes(key));
  if (unknown.length === 0) return { result: "ok", message: "" };
  const message = `the provider does not know ${unknown.join(", ")}; its keys are ${known.join(", ")}`;
  return { result: "failed", message };
}

/** A pool that may have no machine yet is tried with a dedicated one. */
function kindsOf({ dedicated, spot }: ChosenPlan): readonly ("dedicated" | "spot")[] {
  if (spot.most === 0) return ["dedicated"];
  return dedicated.most === 0 ? ["spot"] : ["dedicated", "spot"];
}

function dryOrder({ pool, machine, vm, choice }: ChosenPlan, mesh: string, spot: boolean) {
  const { size, gpus, cpus, memoryMiB } = machine;
  const shape = { size, gpus, cpus, memoryMiB, spot, ...vm, ...(choice && { options: choice.options }) };
  return { ...shape, name: "gpumesh-dry-run", mesh, pool, joinToken: "", userData: "", dryRun: true };
}

function outcomeOf(answer: Done | Listing): Outcome {
  if (answer.kind === "failed") return { result: "failed", message: answer.problem.message };
  return { result: "ok", message: "" };
}
