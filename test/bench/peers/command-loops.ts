import { AgentFolder } from "../../agent-folder.ts";
import { ticksOf, TICKS_PER_SECOND } from "../process-use.ts";
import type { Contender } from "./contender.ts";
import type { Nomad } from "./nomad.ts";
import { typed, untilEmpty, type Metrics } from "./trials.ts";

const LOOP_COMMANDS = 20;
const WARM_UP_COMMANDS = 10;
const ROWS = {
  submit: "submit in a loop, CPU ms",
  list: "list in a loop, CPU ms",
  run: "run true in a loop, CPU ms",
};

/** The CPU time of one command in a loop, with that of the CLI agent, which has started before. Leaves the nodes free. */
export async function* commandLoops(
  systems: readonly Contender[],
  nomad: Nomad | null,
  rounds: number,
): AsyncGenerator<readonly [system: string, metrics: Metrics], void, void> {
  const agents = new AgentFolder();
  const agentMs = (): number =>
    (agents.pids().reduce((sum, pid) => sum + ticksOf(pid), 0) * 1_000) / TICKS_PER_SECOND;
  const loop = async (shell: Pick<Contender, "environment" | "enter">, line: string): Promise<number> =>
    (await typed(shell, line, LOOP_COMMANDS)).processorMs;

  async function* measure(system: Contender, row: string, line: string): ReturnType<typeof commandLoops> {
    if (system.name !== "gpumesh") return yield [system.name, { [row]: await loop(system, line) }];
    const shell = { environment: { ...system.environment, ...agents.environment } };
    if (agents.pids().length === 0) await typed(shell, line, WARM_UP_COMMANDS);
    const before = agentMs();
    const frontMs = await loop(shell, line);
    yield ["gpumesh", { [row]: frontMs + (agentMs() - before) / LOOP_COMMANDS }];
    yield ["node", { [row]: await loop(shell, "node -e 0") }];
  }

  try {
    for (let round = 0; round < rounds; round++) {
      for (const system of systems) {
        yield* measure(system, ROWS.run, system.run);
        await typed(system, system.hold);
        yield* measure(system, ROWS.submit, system.submit("true"));
        yield* measure(system, ROWS.list, system.list);
        await typed(system, system.cancelAll);
        await untilEmpty(system);
      }
      if (nomad === null) continue;
      for (const verb of ["submit", "list"] as const)
        yield ["nomad", { [ROWS[verb]]: await loop(nomad, nomad[verb]) }];
    }
  } finally {
    await agents.remove();
  }
}
