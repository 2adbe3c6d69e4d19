import type { Command } from "commander";
import type { PoolPlan } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import { given } from "../../../model/defined.ts";
import { spanOf } from "../time-flags.ts";
import { wholeNumber } from "../whole-number.ts";
import { note, type Cli } from "../../cli.ts";

const LABELS = [
  ["image", "image"],
  ["imagePlan", "image plan"],
  ["diskGib", "disk (GiB)"],
  ["scratch", "scratch folder"],
  ["securityType", "security type"],
  ["scaleSet", "scale set"],
  ["availabilitySet", "availability set"],
  ["acceleratedNetworking", "accelerated networking"],
  ["powerOffAfterSeconds", "power off after (s)"],
] as const;

export interface VmFlags extends Pick<
  PoolPlan,
  Exclude<(typeof LABELS)[number][0], "diskGib" | "powerOffAfterSeconds">
> {
  readonly disk?: string;
  readonly powerOffAfter?: string;
}

export function addVmFlags(command: Command): Command {
  return command
    .option("--image <name>", "the VM image, as the provider names it (default: the provider's)")
    .option("--disk <GiB>", "the size of the boot disk (default: the provider's)")
    .option("--scratch <dir>", "folder on the VM's large disk for jobs, checkpoints and data sets")
    .option(
      "--power-off-after <time>",
      "machines power off after this long without a leader, which can lose results (default: 0s, never)",
    )
    .option("--image-plan <plan>", "Azure: PUBLISHER:PRODUCT:NAME of a marketplace image with terms")
    .option("--security-type <type>", "Azure: Standard or TrustedLaunch (default: Standard)")
    .option("--scale-set <name>", "Azure: create the VMs in this flexible scale set")
    .option(
      "--availability-set <name>",
      "Azure: create dedicated VMs in this availability set, for InfiniBand",
    )
    .option("--accelerated-networking", "Azure: use SR-IOV for Ethernet");
}

export function parseVmFlags(cli: Cli, flags: VmFlags): PoolPlan {
  const values = {
    ...flags,
    diskGib: wholeNumber("--disk", flags.disk),
    powerOffAfterSeconds: given(flags.powerOffAfter, (text) =>
      Math.ceil(spanOf("--power-off-after", text) / 1_000),
    ),
  };
  // A provider's scripts may order from any cloud, so the note does not depend on the provider.
  if (values.powerOffAfterSeconds)
    note(
      cli,
      "Note: --power-off-after saves nothing on Azure, which bills a VM until it is deallocated, or with a capacity reservation",
    );
  return Object.fromEntries(
    LABELS.flatMap(([field]) => (values[field] === undefined ? [] : [[field, values[field]]])),
  );
}

/** The rows of `pool show` for the options that the pool has set. */
export function describeVm(plan: PoolPlan): readonly (readonly [string, string])[] {
  return LABELS.filter(([field]) => plan[field] !== undefined).map(([field, label]) => [
    label,
    plan[field] === true ? "yes" : String(plan[field]),
  ]);
}
