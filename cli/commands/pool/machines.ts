import type { Command } from "commander";
import type { PoolChoice } from "../../../proto/gen/gpumesh/v1/PoolChoice.ts";
import { count } from "../../../scheduler/explain/demand.ts";
import { memoryMiB } from "../../../jobfile/memory-size.ts";
import type { Pool__Output } from "../../../proto/gen/gpumesh/v1/Pool.ts";
import type { PoolPlan } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import { defined, given } from "../../../model/defined.ts";
import type { JobDefaults } from "../../../model/pool/pool-rules.ts";
import { describeMachineState } from "../../../model/text/machine-state.ts";
import { describePrice, describePrices } from "../../../model/text/prices.ts";
import { describeProperties } from "../../../model/text/properties.ts";
import type { Mesh } from "../../client/client.ts";
import { note, present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { facts, table } from "../../output/table.ts";
import { instant, span } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { another } from "../submit/common-options.ts";
import { spanOf } from "../time-flags.ts";
import { wholeNumber } from "../whole-number.ts";
import { addDeleteCommand } from "./delete.ts";
import { addVmFlags, describeVm, parseVmFlags, type VmFlags } from "./vm-flags.ts";
import { describeExemptJobs, describeResumableShare } from "../../../model/text/busy-gpus.ts";

interface ShapeFlags {
  readonly provider?: string;
  readonly size?: string;
  readonly gpus?: string;
  readonly gpuName?: string;
  readonly cpus?: string;
  readonly memory?: string;
  readonly price?: string;
  readonly spotPrice?: string;
  readonly choice?: readonly string[] | false;
  readonly gangWait?: string;
  readonly workspace?: string;
}

interface SizeFlags {
  readonly dedicated?: string;
  readonly spot?: string;
  readonly idle?: string;
}

/** `gpumesh pool create|update|show|resize|autoscale|delete` */
export function addMachineCommands(group: Command, bind: Bind): void {
  const named = (name: string, description: string): Command =>
    group.command(name).description(description).argument("<pool>", "the pool's name");

  const create = named("create", "have the mesh make machines for a pool when jobs need them")
    .option("--dedicated <range>", "how many machines there may be, such as 0-4 or 2")
    .option("--spot <range>", "the same for machines that the provider may take away")
    .option("--idle <time>", "a machine that no job needs for this long goes (default: 5m)")
    .option("--cpus <number>", "CPUs of one machine")
    .option("--memory <size>", "memory of one machine, such as 64GiB")
    .option("--gpus <number>", "GPUs of one machine (default: 0)")
    .option("--gpu-name <name>", "as nvidia-smi prints it, for jobs that ask for a kind of GPU")
    .option("--size <name>", "the provider's name for such a machine")
    .option("--workspace <name>", "only for this workspace and for users with a role in all of them")
    .option("--provider <name>", "who makes the machines, if the mesh has several providers");
  bind<ShapeFlags & SizeFlags & VmFlags>(
    addVmFlags(addSupplyFlags(create)),
    async (cli, options, [pool = ""]) =>
      withMesh(cli, options, async (mesh) => {
        await mesh.createPool(pool, {
          ...shapeOf(options),
          ...parsePoolSize(options),
          ...parseVmFlags(cli, options),
        });
        for (const warning of warnOfNewPool(options)) note(cli, `warning: ${warning}`);
        return shown(cli, options, mesh, pool);
      }),
  );

  const update = addVmFlags(
    addSupplyFlags(
      named("update", "change a pool's choices and prices, or the image, disk or network of future machines"),
    ),
  )
    .option("--no-choice", "remove all choices")
    .option("--no-accelerated-networking", "Azure: do not use SR-IOV for Ethernet");
  bind<VmFlags & ShapeFlags>(update, async (cli, options, [pool = ""]) =>
    changePool(
      cli,
      options,
      pool,
      { ...shapeOf(options), ...parseVmFlags(cli, options) },
      "give an option to change, such as --image",
    ),
  );

  const resize = named("resize", "keep exactly this many machines")
    .option("--dedicated <number>", "machines that the provider does not take away")
    .option("--spot <number>", "machines that it may take away");
  const autoscale = named("autoscale", "let the number of machines follow the jobs")
    .option("--dedicated <range>", "fewest and most, such as 0-4")
    .option("--spot <range>", "the same for machines that the provider may take away")
    .option("--idle <time>", "a machine that no job needs for this long goes");
  for (const command of [resize, autoscale])
    bind<SizeFlags>(command, async (cli, options, [pool = ""]) => {
      const ifEmpty = "give --dedicated, --spot or both, such as --dedicated 2";
      return changePool(cli, options, pool, parsePoolSize(options), ifEmpty);
    });

  const show = named("show", "a pool and the machines that the mesh makes for it").option(
    "--file",
    "print its settings as a pool file, which `pool set -f` takes; for operators",
  );
  bind<{ readonly file?: true }>(show, async (cli, options, [pool = ""]) =>
    withMesh(cli, options, async (mesh) => {
      if (options.file !== true) return shown(cli, options, mesh, pool);
      const text = await mesh.poolFile(pool);
      const { parse } = await import("yaml");
      await present(cli, options, parse(text), () => text);
      return EXIT.ok;
    }),
  );

  addDeleteCommand(group, bind);
}

function* warnOfNewPool(flags: ShapeFlags & SizeFlags): Iterable<string> {
  const { dedicatedLeast, dedicatedMost, spotLeast, spotMost } = parsePoolSize(flags);
  if (flags.gpuName !== undefined && !Number(flags.gpus) && !flags.choice)
    yield "--gpu-name has no effect on machines without GPUs: create the pool with --gpus N";
  if (flags.spotPrice !== undefined && !spotMost)
    yield "--spot-price has no effect until the pool may have spot machines: gpumesh pool autoscale POOL --spot 0-N";
  if (flags.idle !== undefined && dedicatedLeast === dedicatedMost && spotLeast === spotMost)
    yield "--idle has no effect while the pool's size is fixed: gpumesh pool autoscale POOL --dedicated 0-N";
}

function addSupplyFlags(command: Command): Command {
  return command
    .option("--price <number>", "price per hour of one machine")
    .option("--spot-price <number>", "the same for a spot machine (default: --price)")
    .option(
      "--choice <key=value,...>",
      "where to get machines, such as zone=a,size=p5.48xlarge,price=55; repeat it in the order of preference",
      another,
    )
    .option(
      "--gang-wait <time>",
      "collect scarce machines: keep them idle for this long while a gang waits for more (default: 0s)",
    );
}

async function changePool(
  cli: Cli,
  options: GlobalOptions,
  pool: string,
  change: PoolPlan,
  ifEmpty: string,
): Promise<number> {
  if (Object.keys(change).length === 0) throw new CliError(ifEmpty, EXIT.usage);
  return withMesh(cli, options, async (mesh) => {
    await mesh.changePool(pool, change);
    return shown(cli, options, mesh, pool);
  });
}

async function shown(cli: Cli, options: GlobalOptions, mesh: Mesh, name: string): Promise<number> {
  const pool = (await mesh.pools()).find((one) => one.name === name);
  if (pool === undefined)
    throw new CliError(`no pool is named ${name}; all pools: gpumesh pool list`, EXIT.failed);
  await present(cli, options, pool, () => describePool(pool));
  return EXIT.ok;
}

function describePreemption({ preemption, minRunSeconds = 0 }: Pool__Output): string {
  return preemption === undefined ? "priority" : `${preemption}, minRunTime: ${span(minRunSeconds * 1_000)}`;
}

/** A pool without fair preemption shows the share too, because that says what it would gain. */
function listBusyGpus({ busyGpus, preemption }: Pool__Output): readonly (readonly [string, string])[] {
  if (!busyGpus) return [];
  const exempt = preemption === undefined ? [] : busyGpus.exempt;
  return [
    ["resumable", describeResumableShare(busyGpus)],
    ...exempt.map((jobs) => ["exempt", describeExemptJobs(jobs)] as const),
  ];
}

function describePool(pool: Pool__Output): string {
  const { plan, machines } = pool;
  const own = `${pool.ready} of ${pool.nodes} ready, with ${count(pool.gpus, "GPU")}`;
  const defaults = describeProperties(JSON.parse(pool.defaultsJson ?? "{}") as JobDefaults);
  const preemption = describePreemption(pool);
  const limits = pool.limits ?? "";
  const settings = Object.entries({ defaults, limits, preemption }).filter(([, text]) => text !== "");
  const rules = [...settings, ...listBusyGpus(pool)];
  if (plan === null) return facts([["pool", pool.name], ["nodes", own], ...rules]);
  const withPrices = (text: string, machine: Parameters<typeof describePrices>[0]): string =>
    [text, describePrices(machine)].filter(Boolean).join(", ");
  const choices = (plan.choices?.list ?? []).map((choice, nth) => {
    const has = count(
      machines.filter((one) => one.choice === choice.name && one.state !== "unwanted").length,
      "machine",
    );
    return [
      `choice ${nth + 1}`,
      `${withPrices(choice.name ?? "", choice)}: ${has}${choice.trouble && "; "}${choice.trouble}`,
    ] as const;
  });
  const { gpus = 0, gpuName = "" } = plan;
  const ofGpus = gpus === 0 ? "" : `${gpus} ${gpuName || (gpus === 1 ? "GPU" : "GPUs")}, `;
  const size = plan.size === "" ? "" : `${plan.size}: `;
  const wastesReservation =
    plan.dedicatedMost === 0 && plan.choices?.list.some(({ options }) => "reservation" in options);
  const text = facts([
    ["pool", `${pool.name}${pool.leaving ? ", being deleted" : ""}`],
    ["nodes", own],
    ...rules,
    [
      "one machine",
      withPrices(`${size}${ofGpus}${plan.cpus} CPUs, ${(plan.memoryMib ?? 0) / 1_024} GiB`, plan),
    ],
    ...(pool.costPerHour ? [["cost now", describePrice(pool.costPerHour)] as const] : []),
    ["dedicated", `${plan.dedicatedLeast} to ${plan.dedicatedMost}`],
    ["spot", `${plan.spotLeast} to ${plan.spotMost}`],
    ["goes when idle for", span((plan.idleSeconds ?? 0) * 1_000)],
    ...(plan.gangWaitSeconds ? [["gang wait", span(plan.gangWaitSeconds * 1_000)] as const] : []),
    ["provider", plan.provider ?? ""],
    ...choices,
    ...(wastesReservation
      ? [
          [
            "warning",
            `spot machines cannot use a reservation; to use it: gpumesh pool autoscale ${pool.name} --dedicated 0-N`,
          ] as const,
        ]
      : []),
    ...describeVm(plan),
    ...(plan.workspace ? [["workspace", plan.workspace] as const] : []),
    ...(pool.trouble === "" ? [] : [["trouble", pool.trouble] as const]),
  ]);
  if (machines.length === 0) return text;
  const rows = machines.map(({ name, spot, state, sinceMs, reason }) => [
    name,
    spot ? "spot" : "dedicated",
    describeMachineState(state),
    instant(sinceMs),
    reason,
  ]);
  const stays = machines.map((one) => (one.stays ? `\n${visible(one.stays)}\n` : "")).join("");
  return `${text}\n${table(["MACHINE", "KIND", "STATE", "SINCE", "WHY"], rows)}${stays}`;
}

function shapeOf({ provider, size, gpuName, workspace, ...flags }: ShapeFlags): PoolPlan {
  const memory = flags.memory === undefined ? undefined : memoryMiB(flags.memory);
  if (memory === null)
    throw new CliError(`--memory ${JSON.stringify(flags.memory)}: give a size such as 64GiB`, EXIT.usage);
  return withoutGaps({
    provider,
    size,
    gpuName,
    workspace,
    gpus: wholeNumber("--gpus", flags.gpus),
    cpus: wholeNumber("--cpus", flags.cpus),
    memoryMib: memory,
    pricePerHour: parsePrice("--price", flags.price),
    spotPricePerHour: parsePrice("--spot-price", flags.spotPrice),
    gangWaitSeconds: given(flags.gangWait, (text) => spanOf("--gang-wait", text) / 1_000),
    choices: given(flags.choice, (texts) => ({ list: (texts || []).map(parseChoice) })),
  });
}

function parsePrice(flag: string, text: string | undefined): number | undefined {
  if (text === undefined || Number(text) >= 0) return given(text, Number);
  throw new CliError(`${flag} ${JSON.stringify(text)}: give a number such as 3.67`, EXIT.usage);
}

/** The keys that are options of `pool create` describe the machine. All others are for the provider. */
function parseChoice(text: string): PoolChoice {
  const pairs = text.split(",").map((pair) => {
    const [, key, value = ""] = /^\s*([\w-]+)\s*=\s*(\S.*?)\s*$/.exec(pair) ?? [];
    if (key !== undefined) return [key, value] as const;
    throw new CliError(
      `--choice ${JSON.stringify(text)}: give KEY=VALUE pairs with commas between them, such as zone=a,price=3.67`,
      EXIT.usage,
    );
  });
  const {
    size,
    gpus,
    "gpu-name": gpuName,
    cpus,
    memory,
    price,
    "spot-price": spotPrice,
    ...options
  } = Object.fromEntries(pairs);
  return { ...shapeOf(defined({ size, gpus, gpuName, cpus, memory, price, spotPrice })), options };
}

function parsePoolSize({ dedicated, spot, idle }: SizeFlags): PoolPlan {
  const [dedicatedLeast, dedicatedMost] = rangeOf("--dedicated", dedicated);
  const [spotLeast, spotMost] = rangeOf("--spot", spot);
  const idleSeconds = idle === undefined ? undefined : Math.ceil(spanOf("--idle", idle) / 1_000);
  return withoutGaps({ dedicatedLeast, dedicatedMost, spotLeast, spotMost, idleSeconds });
}

/** `0-4`, `0..4`, or `4` for exactly four. */
function rangeOf(flag: string, text: string | undefined): readonly [number?, number?] {
  if (text === undefined) return [];
  const [, least, most = least] = /^\s*(\d{1,6})\s*(?:(?:-|–|\.\.)\s*(\d{1,6})\s*)?$/.exec(text) ?? [];
  if (least === undefined)
    throw new CliError(
      `${flag} ${JSON.stringify(text)}: give a number such as 2, or a range such as 0-4`,
      EXIT.usage,
    );
  return [Number(least), Number(most)];
}

function withoutGaps(fields: { readonly [K in keyof PoolPlan]: PoolPlan[K] | undefined }): PoolPlan {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
