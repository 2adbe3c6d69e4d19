import { Option, type Command } from "commander";
import { present, withMesh, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";

/** `gpumesh node reset-gpu` */
export function addResetGpuCommand(group: Command, bind: Bind): void {
  const command = group
    .command("reset-gpu")
    .description("reset GPUs that no job holds, and read their health again")
    .argument("<name>", "the node's name")
    .argument("[gpus...]", "indexes, UUIDs or PCI bus ids (default: all GPUs of the node)")
    .addOption(new Option("--mig <mode>", "also switch MIG mode").choices(["on", "off"]));
  bind<{ readonly mig?: "on" | "off" }>(command, (cli, options, [node = "", ...words]) =>
    withMesh(cli, options, async (mesh) => {
      const gpus = words.flatMap((word) => word.split(","));
      const result = await mesh.resetGpus(node, { gpus, mig: options.mig });
      if (result.kind === "failed")
        throw new CliError(visible(`GPU reset on ${node} failed: ${result.reason}`), EXIT.failed);
      const which = gpus.length === 0 ? "all GPUs" : `GPU ${gpus.join(", ")}`;
      const text = `Reset ${which} of ${node}. Check the result: gpumesh node show ${node}`;
      await present(cli, options, { node, gpus }, () => `${visible(text)}\n`);
      return EXIT.ok;
    }),
  );
}
