import type { AzureAccount } from "../../model/pool/azure-account.ts";
import { AZURE_SECRET, LOCAL_PROVIDER, type ProviderRecord } from "../../model/pool/provider.ts";
import { CommandProvider } from "./providers/command-provider.ts";
import { LocalProvider } from "./providers/local-provider.ts";
import { failed, type Provider } from "./providers/provider.ts";

export interface ProviderPaths {
  /** The folder that holds a provider's scripts while they run. */
  readonly folder: string;
  /** Where daemons on this machine get their data folders; null if this daemon may not start any. */
  readonly machines: string | null;
  /** The program of a daemon. */
  readonly program: string;
}

/** The providers that this daemon can use. */
export class Providers {
  readonly #folder: string;
  readonly #local: LocalProvider | null;
  /** By name. Each keeps its token as long as its settings stay. */
  readonly #azure = new Map<string, { readonly settings: string; readonly provider: Provider }>();

  constructor({ folder, machines, program }: ProviderPaths) {
    this.#folder = folder;
    this.#local = machines === null ? null : new LocalProvider(machines, program);
  }

  /**
   * The provider with this name; null if there is none.
   *
   * @param variables the values of the record's secrets
   */
  async find(
    name: string,
    record: ProviderRecord | null,
    variables: Readonly<Record<string, string>>,
  ): Promise<Provider | null> {
    if (record === null) return name === LOCAL_PROVIDER ? this.#local : null;
    if ("programs" in record) return new CommandProvider({ folder: this.#folder, record, variables });
    const settings = JSON.stringify([record, variables]);
    const known = this.#azure.get(name);
    if (known?.settings === settings) return known.provider;
    const provider = await openAzure(record.azure, variables[AZURE_SECRET] ?? "");
    this.#azure.set(name, { settings, provider });
    return provider;
  }
}

/** Release archives bundle the used modules of Azure's SDK. npm does not install it by default, because it is large. */
async function openAzure(account: AzureAccount, secret: string): Promise<Provider> {
  try {
    const { AzureProvider } = await import("./providers/azure/azure-provider.ts");
    return new AzureProvider(account, secret);
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "ERR_MODULE_NOT_FOUND")) throw error;
    const remedy =
      "run npm install @azure/arm-compute@25.3.0 in gpumesh's install folder on each voter, and restart its daemon";
    const refuse = () => Promise.resolve(failed("invalid", `the leader lacks Azure's SDK: ${remedy}`));
    return { listEveryMs: 60_000, settleMs: 0, create: refuse, delete: refuse, list: refuse };
  }
}
