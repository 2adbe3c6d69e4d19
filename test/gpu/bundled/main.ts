/** Installs gpumesh, runs the parts, writes the report and uninstalls. This folder runs alone: it imports only types from outside. */
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { GpuNode } from "./gpu-node.ts";
import { cost } from "./parts/cost.ts";
import { fineTuning } from "./parts/fine-tuning.ts";
import { firstDay } from "./parts/first-day.ts";
import { idleAndHung } from "./parts/idle-and-hung.ts";
import { isolation } from "./parts/isolation.ts";
import { mistakes } from "./parts/mistakes.ts";
import { suspendedJob } from "./parts/suspended-job.ts";
import { suspension } from "./parts/suspension.ts";
import { type Check, Report } from "./report.ts";

const UNINSTALL = "sh /opt/gpumesh/current/install.sh uninstall --purge";
const PART_MS_MAX = 180_000;
const CLEAN_UP_MS = 60_000;
const PARTS = new Map<string, (node: GpuNode, check: Check) => Promise<void>>([
  ["first-day", firstDay],
  ["isolation", isolation],
  ["mistakes", mistakes],
  ["idle-and-hung", idleAndHung],
  ["fine-tuning", fineTuning],
  ["cost", cost],
  ["suspension", suspension],
  ["suspended-job", suspendedJob],
]);
const USAGE = `usage: sh run.sh [--report FILE] [PART...]

Installs gpumesh on this disposable machine, checks it on the first GPU, and uninstalls it.
Each part takes under three minutes. By default all run: ${[...PARTS.keys()].join(" ")}`;

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    options: { report: { type: "string", default: "gpu-report.json" }, help: { type: "boolean" } },
    allowPositionals: true,
  });
  if (values.help) {
    console.log(USAGE);
    return 0;
  }
  const unknown = positionals.find((name) => !PARTS.has(name));
  if (unknown !== undefined) throw new Error(`there is no part ${unknown}\n${USAGE}`);
  if (process.getuid?.() !== 0)
    throw new Error("the installer needs root. Run: sudo env PATH=$PATH sh run.sh");
  if (["/opt/gpumesh", "/var/lib/gpumesh"].some(existsSync))
    throw new Error(
      `gpumesh is installed here, and the checks need a disposable machine. If an earlier run has left it, remove it with all its data: ${UNINSTALL}`,
    );

  const interrupted = listenForInterrupts();
  const report = new Report(values.report);
  report.begin("install");
  await using node = await GpuNode.install(report);
  for (const [name, part] of PARTS) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    interrupted.throwIfAborted();
    report.begin(name);
    const timeUp = new AbortController();
    const exceeded = new Error(`the part's time limit (${PART_MS_MAX / 1_000}s) is exceeded`);
    using _ = setTimeout(() => timeUp.abort(exceeded), PART_MS_MAX);
    await node
      .runPart(AbortSignal.any([interrupted, timeUp.signal]), () => part(node, report.check))
      .catch((error: unknown) => report.addError("the part runs to its end", error));
  }
  return report.summarize() ? 0 : 1;
}

/** A signal lets this process end the jobs and uninstall gpumesh. A later Ctrl-C is for a driver that hangs. */
function listenForInterrupts(): AbortSignal {
  const interrupted = new AbortController();
  // The terminal may be gone.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  const giveUp = (): never => {
    console.error(
      `The clean-up is not finished. Reboot to end what is left on the GPU, then run: ${UNINSTALL}`,
    );
    process.exit(2);
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(signal, () => {
      // timeout(1) and a closed terminal send several signals at once.
      if (interrupted.signal.aborted) return;
      console.error("Ending the jobs, and uninstalling gpumesh.");
      interrupted.abort(new Error(`interrupted by ${signal}`));
      setTimeout(() => {
        console.error("The clean-up takes long. Press Ctrl-C to give it up.");
        process.on("SIGINT", giveUp).on("SIGTERM", giveUp);
      }, CLEAN_UP_MS).unref();
    });
  return interrupted.signal;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`run.sh: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 2;
}
