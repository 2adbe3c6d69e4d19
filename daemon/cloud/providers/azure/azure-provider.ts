import { createComputeManagement, type ComputeManagementContext } from "@azure/arm-compute/api";
import { $delete, createOrUpdate, get, instanceView, list } from "@azure/arm-compute/api/virtualMachines";
import type { AzureAccount } from "../../../../model/pool/azure-account.ts";
import { failed } from "../provider.ts";
import type { Done, Failure, ListedMachine, Listing, MachineOrder, Provider } from "../provider.ts";
import { problemOf } from "./problem.ts";
import { credential } from "./credential.ts";
import { MESH_TAG, virtualMachine } from "./virtual-machine.ts";

/** Making a virtual machine takes minutes. */
const CREATE_MS_MAX = 900_000;
const CALL_MS_MAX = 120_000;

/** Virtual machines in one resource group of Azure. */
export class AzureProvider implements Provider {
  readonly listEveryMs = 15_000;
  readonly settleMs = 60_000;
  readonly #account: AzureAccount;
  readonly #connect: () => ComputeManagementContext;
  #client: ComputeManagementContext;

  constructor(account: AzureAccount, clientSecret: string) {
    this.#account = account;
    const { endpoint, subscription } = account;
    const options = { endpoint, credentials: { scopes: [`${endpoint}/.default`] } };
    this.#connect = () => createComputeManagement(credential(account, clientSecret), subscription, options);
    this.#client = this.#connect();
  }

  create(order: MachineOrder, signal: AbortSignal): Promise<Done> {
    const { name, mesh, userData } = order;
    return this.#ask(CREATE_MS_MAX, signal, async (options): Promise<Done> => {
      if (userData === "")
        return failed(
          "invalid",
          "the leader has no HTTPS port from which new machines can install gpumesh: set up the leader with install.sh",
        );
      // The same request would change a machine that exists.
      const owner = await this.#ownerOf(name, options);
      if (owner === null)
        await createOrUpdate(this.#client, this.#group, name, virtualMachine(this.#account, order), options);
      else if (owner !== mesh) return failed("invalid", `${this.#group} has another machine named ${name}`);
      return { kind: "done" };
    });
  }

  delete(name: string, mesh: string, signal: AbortSignal): Promise<Done> {
    return this.#ask(CALL_MS_MAX, signal, async (options): Promise<Done> => {
      // The lists show what becomes of it.
      if ((await this.#ownerOf(name, options)) === mesh)
        await $delete(this.#client, this.#group, name, options).submitted();
      return { kind: "done" };
    });
  }

  list(mesh: string, signal: AbortSignal): Promise<Listing> {
    return this.#ask(CALL_MS_MAX, signal, async (options): Promise<Listing> => {
      const machines: ListedMachine[] = [];
      for await (const { name = "", tags, provisioningState = "" } of list(
        this.#client,
        this.#group,
        options,
      ))
        if (tags?.[MESH_TAG] === mesh) machines.push({ name, state: stateOf(provisioningState) });
      const explained = machines.map(async (machine) =>
        machine.state === "stopped" ? this.#explain(machine, options) : machine,
      );
      return { kind: "machines", machines: await Promise.all(explained) };
    });
  }

  get #group(): string {
    return this.#account.resourceGroup;
  }

  /** Adds the cause of a failure, for a leader that did not order the machine. The list holds without it. */
  async #explain(
    machine: ListedMachine,
    options: { readonly abortSignal: AbortSignal },
  ): Promise<ListedMachine> {
    const view = await instanceView(this.#client, this.#group, machine.name, options).catch(() => null);
    const status = view?.statuses?.find(({ level }) => level === "Error");
    return status === undefined
      ? machine
      : { ...machine, problem: problemOf({ code: status.code, message: status.message ?? "" }) };
  }

  /** The mesh in the machine's tag, or an empty text; null if there is no such machine. */
  async #ownerOf(name: string, options: { readonly abortSignal: AbortSignal }): Promise<string | null> {
    try {
      return (await get(this.#client, this.#group, name, options)).tags?.[MESH_TAG] ?? "";
    } catch (error) {
      if (hasStatus(error, 404)) return null;
      throw error;
    }
  }

  /** The time limit is kept here too, because the SDK asks for further pages of a list without the signal. */
  async #ask<T>(
    msMax: number,
    signal: AbortSignal,
    work: (options: { readonly abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T | Failure> {
    const late = Promise.withResolvers<Failure>();
    const over = new AbortController();
    const timer = setTimeout(
      () => late.resolve(failed("passing", `Azure did not answer within ${msMax / 1_000} s`)),
      msMax,
    );
    try {
      return await Promise.race([
        work({ abortSignal: AbortSignal.any([signal, over.signal]) }),
        late.promise,
      ]);
    } catch (error) {
      signal.throwIfAborted();
      // A client keeps its token until that expires, even if Azure refuses it.
      if (hasStatus(error, 401)) this.#client = this.#connect();
      return { kind: "failed", problem: problemOf(error) };
    } finally {
      clearTimeout(timer);
      over.abort();
    }
  }
}

function hasStatus(error: unknown, status: number): boolean {
  return error instanceof Error && "statusCode" in error && error.statusCode === status;
}

/**
 * A list does not say whether a machine is switched on (Azure/azure-rest-api-specs#42411). One that is off loses its node,
 * and goes when its pool's idle time is over.
 */
function stateOf(provisioningState: string): ListedMachine["state"] {
  switch (provisioningState.toLowerCase()) {
    case "creating":
      return "starting";
    case "deleting":
      return "deleting";
    case "failed":
      return "stopped";
    default:
      return "running";
  }
}
