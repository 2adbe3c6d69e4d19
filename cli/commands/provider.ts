import { existsSync, readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import { collect } from "../../runtime/repeated-options.ts";
import type { Provider } from "../../proto/gen/gpumesh/v1/Provider.ts";
import { AZURE_SECRET, PROVIDER_TASKS } from "../../model/pool/provider.ts";
import { present, withMesh, type Bind, type Cli } from "../cli.ts";
import type { Mesh } from "../client/client.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { replaceRecord } from "./replace-record.ts";
import { wholeNumber } from "./whole-number.ts";

/** `gpumesh provider set|azure|check|list|remove` */
export function addProviderCommands(program: Command, bind: Bind): void {
  const group = program
    .command("provider")
    .description("manage the providers that create and delete machines for pools");
  const set = group
    .command("set")
    .description(
      "keep the programs create, delete and list of a folder in the mesh, and use them from then on",
    )
    .argument("<name>", "the provider's name")
    .argument("[folder]", "default: the provider of this name that comes with gpumesh, such as aws or gcloud")
    .option(
      "--secret <VARIABLE=SECRET>",
      "give the programs a secret of the mesh as a variable; may be given again",
      collect,
    );
  bind<{ readonly secret?: readonly string[] }>(set, async (cli, options, [name = "", given]) => {
    const folder = given ?? findShipped(name);
    const [create = "", remove = "", list = ""] = await Promise.all(
      ["create", "delete", "list"].map(async (task) => textOf(join(folder, task))),
    );
    const secrets = Object.fromEntries((options.secret ?? []).map(variableOf));
    return withMesh(cli, options, async (mesh) => {
      const programs = { create, delete: remove, list };
      if (given === undefined) await checkReplacement(mesh, name, programs, folder);
      await setProvider(cli, mesh, name, { ...programs, secrets });
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    });
  });
  addAzureCommand(group, bind);
  addCheckCommand(group, bind);
  bind(
    group.command("remove").description("forget a provider").argument("<name>", "the provider's name"),
    async (cli, options, [name = ""]) =>
      withMesh(cli, options, async (mesh) => {
        await mesh.setProvider(name, null);
        await present(cli, options, { name }, () => "");
        return EXIT.ok;
      }),
  );
  bind(group.command("list").description("all providers"), async (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const providers = await mesh.providers();
      await present(cli, options, { providers }, () =>
        table(
          ["PROVIDER", "SECRETS"],
          providers.map(({ name, secrets }) => [name, Object.values(secrets).join(" ") || "-"]),
        ),
      );
      return EXIT.ok;
    }),
  );
}

function setProvider(cli: Cli, mesh: Mesh, name: string, provider: Provider): Promise<void> {
  // Programs may contain a password. An empty field has its default.
  const read = async (): Promise<object | undefined> => {
    const stored = (await mesh.providers()).find((one) => one.name === name);
    const azure = Object.entries(stored?.azure ?? {}).filter(([key, value]) => value && !key.startsWith("_"));
    return stored && { ...Object.fromEntries(azure), secrets: stored.secrets };
  };
  return replaceRecord(cli, `all settings of provider ${name}`, read, () => mesh.setProvider(name, provider));
}

/** An edited copy may keep its machines where the shipped programs do not look, such as in another region. */
async function checkReplacement(
  mesh: Mesh,
  name: string,
  shipped: Readonly<Record<string, string>>,
  folder: string,
): Promise<void> {
  const stored = (await mesh.providers()).find((one) => one.name === name);
  if (stored === undefined || PROVIDER_TASKS.every((task) => stored[task] === shipped[task])) return;
  const pool = (await mesh.pools()).find(
    ({ plan, machines }) => plan?.provider === name && machines.length > 0,
  );
  if (pool === undefined) return;
  throw new CliError(
    `provider ${name} differs from the one that comes with gpumesh, which may not find the machines of pool ${pool.name}. Let them go first: gpumesh pool drain ${pool.name}; or, to replace it anyway, name the folder: gpumesh provider set ${name} ${folder}`,
    EXIT.failed,
  );
}

/** The examples are in the root of a checkout or npm package, and beside `lib` in an archive. */
function findShipped(name: string): string {
  const root = join(import.meta.dirname, "../..");
  const places = ["examples/providers", "../examples/providers"].map((place) => join(root, place));
  const folder = places.find((place) => existsSync(place));
  const names = folder === undefined ? [] : readdirSync(folder);
  if (folder !== undefined && names.includes(name)) return join(folder, name);
  throw new CliError(
    `gpumesh comes with no provider ${name} (it has ${names.join(", ") || "none"}): give a folder after the name`,
    EXIT.usage,
  );
}

function addCheckCommand(group: Command, bind: Bind): void {
  const command = group
    .command("check")
    .description("try a provider's credentials, tools and each choice of its pools; rents nothing")
    .argument("<name>", "the provider's name");
  bind(command, async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const checks = await mesh.checkProvider(name);
      const rows = checks.map(({ subject, check, result, message }) => [subject, check, result, message]);
      await present(cli, options, { checks }, () => table(["FOR", "CHECK", "RESULT", "WHY"], rows));
      return checks.some(({ result }) => result === "failed") ? EXIT.failed : EXIT.ok;
    }),
  );
}

interface AzureOptions {
  readonly tenant?: string;
  readonly client?: string;
  readonly secret?: string;
  readonly managedIdentity?: boolean;
  readonly sshKey: string;
  readonly disk?: string;
}

function addAzureCommand(group: Command, bind: Bind): void {
  const azure = group
    .command("azure")
    .description("make virtual machines in Azure, as a service principal or a managed identity")
    .argument("<name>", "the provider's name")
    .requiredOption("--subnet <id>", "the whole id of a subnet from which the mesh can be reached")
    .requiredOption("--location <region>", "the subnet's region, such as westeurope")
    .option("--tenant <id>", "the directory of the service principal")
    .option("--client <id>", "its application id, or the client id of a user-assigned identity")
    .option("--secret <name>", "the secret of the mesh that has its password")
    .option("--managed-identity", "log in as the leader's VM instead, through its metadata service")
    .option("--metadata-url <url>", "the address of that service, if it is not the usual one")
    .requiredOption(
      "--ssh-key <file>",
      "a public key for the user azureuser; Azure makes no machine without one",
    )
    .option("--resource-group <name>", "where the machines are made (default: that of the subnet)")
    .option("--image <urn>", "PUBLISHER:OFFER:SKU:VERSION or an image's id (default: Ubuntu 22.04 for HPC)")
    .option("--disk <GiB>", "the size of each machine's disk (default: 128)")
    .option("--endpoint <url>", "the resource manager of a national cloud")
    .option("--authority <url>", "its login service");
  bind<AzureOptions>(azure, async (cli, options, [name = ""]) => {
    const { tenant, client, secret, managedIdentity } = options;
    if (managedIdentity !== true && [tenant, client, secret].includes(undefined))
      throw new CliError("give --tenant, --client and --secret, or --managed-identity", EXIT.usage);
    const sshKey = (await textOf(options.sshKey)).trim();
    if (sshKey.includes("PRIVATE KEY"))
      throw new CliError(`${options.sshKey} is a private key: give ${options.sshKey}.pub`, EXIT.usage);
    const diskGib = wholeNumber("--disk", options.disk) ?? 0;
    return withMesh(cli, options, async (mesh) => {
      const secrets = secret === undefined ? {} : { [AZURE_SECRET]: secret };
      await setProvider(cli, mesh, name, { azure: { ...options, sshKey, diskGib }, secrets });
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    });
  });
}

/** The text of a file as users save it: without a byte order mark, and with line feeds alone. */
async function textOf(path: string): Promise<string> {
  const text = await readFile(path, "utf8").catch((error: unknown) => {
    throw new CliError(`${path} cannot be read: ${error instanceof Error ? error.message : ""}`, EXIT.usage);
  });
  return text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
}

function variableOf(text: string): readonly [string, string] {
  const [, variable, secret] = /^([A-Za-z_]\w*)=(.+)$/.exec(text) ?? [];
  if (variable === undefined || secret === undefined)
    throw new CliError(`--secret ${JSON.stringify(text)}: give VARIABLE=SECRET`, EXIT.usage);
  return [variable, secret];
}
