import { Option, type Command } from "commander";
import { requireOwnProcess, type Bind } from "../../../cli.ts";
import { BACKENDS } from "./report.ts";
import type { TestOptions } from "./test-pool.ts";

/** `gpumesh pool test` */
export function addTestCommand(group: Command, bind: Bind): void {
  const command = group
    .command("test")
    .description("check each GPU, measure all-reduce between nodes, and name slow or broken nodes")
    .addHelpText("after", "\nExits with 1 if a node is slow or broken, or if no node is free.")
    .argument("<pool>", "the pool's name")
    .option("--nodes <count>", "wait for this many nodes (default: those that are idle now)")
    .option("--full", "also check GPU isolation and a pause; with --image, both in the container and outside")
    .option("--image <name>", "run in a container of this image, which has PyTorch")
    .addOption(
      new Option("--backend <name>", "require this backend (default: the first that all nodes have)").choices(
        BACKENDS,
      ),
    )
    .option(
      "--env <NAME=VALUE>",
      "set a variable, such as NCCL_IB_HCA; may be repeated",
      (pair: string, pairs?: readonly string[]) => [...(pairs ?? []), pair],
    )
    .option("--workspace <name>", "charge the job to this workspace's quota")
    .option("--step-timeout <duration>", "fail a step that takes longer (default: 3m)")
    .option("--report <file>", "also write results, hardware and logs to this JSON file, for a bug report")
    .option("--json", "short for --output json");
  bind<TestOptions>(command, async (cli, options, [pool = ""]) => {
    requireOwnProcess(cli);
    const { testPool } = await import("./test-pool.ts");
    return testPool(cli, options.json === true ? { ...options, output: "json" } : options, pool);
  });
}
