import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { writeDisposable } from "../../../runtime/node-files.ts";
import type { ProviderOptions } from "../../../model/pool/choice.ts";
import { PROBLEM_KINDS } from "../../../model/pool/pool-plan.ts";
import type { ProviderPrograms, ProviderTask } from "../../../model/pool/provider.ts";
import { proxyVariables } from "../../../runtime/proxy-variables.ts";
import { runCommand } from "../../../runtime/run-command.ts";
import {
  failed,
  MACHINE_STATES,
  oneLine,
  type Done,
  type Failure,
  type Listing,
  type MachineOrder,
  type Provider,
} from "./provider.ts";

/** Making a virtual machine takes minutes. */
export const CHANGE_MS_MAX = 900_000;
export const LIST_MS_MAX = 120_000;

const errorSchema = z.object({ error: z.object({ kind: z.enum(PROBLEM_KINDS), message: z.string() }) });
const doneSchema = z.object({
  error: z
    .unknown()
    .refine((error) => !error)
    .optional(),
});
const listSchema = doneSchema.extend({
  vms: z.array(z.object({ name: z.string().min(1), state: z.enum(MACHINE_STATES) })),
});

export interface CommandProviderOptions {
  /** The programs stand here while they run. */
  readonly folder: string;
  readonly record: ProviderPrograms;
  /** The values of the record's secrets. */
  readonly variables: Readonly<Record<string, string>>;
  readonly listEveryMs?: number;
  readonly settleMs?: number;
  readonly listMsMax?: number;
}

/**
 * Runs the three programs of a provider, each with one JSON document on its standard input and one on its output;
 * docs/operating/providers.md describes them. Output that is no such document is a passing failure, never an empty list.
 */
export class CommandProvider implements Provider {
  readonly listEveryMs: number;
  readonly settleMs: number;
  readonly #options: CommandProviderOptions;

  constructor(options: CommandProviderOptions) {
    this.#options = options;
    this.listEveryMs = options.listEveryMs ?? 15_000;
    this.settleMs = options.settleMs ?? 60_000;
  }

  async create(order: MachineOrder, signal: AbortSignal): Promise<Done> {
    const made = await this.#run("create", order, doneSchema, CHANGE_MS_MAX, signal);
    return made.kind === "failed" ? made : { kind: "done" };
  }

  async delete(
    name: string,
    mesh: string,
    signal: AbortSignal,
    choices?: readonly ProviderOptions[],
  ): Promise<Done> {
    const gone = await this.#run("delete", { name, mesh, choices }, doneSchema, CHANGE_MS_MAX, signal);
    return gone.kind === "failed" ? gone : { kind: "done" };
  }

  async list(mesh: string, signal: AbortSignal, choices?: readonly ProviderOptions[]): Promise<Listing> {
    const timeoutMs = this.#options.listMsMax ?? LIST_MS_MAX;
    const found = await this.#run("list", { mesh, choices }, listSchema, timeoutMs, signal);
    return found.kind === "failed" ? found : { kind: "machines", machines: found.value.vms };
  }

  async #run<T>(
    task: ProviderTask,
    request: object,
    schema: z.ZodType<T>,
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<{ readonly kind: "value"; readonly value: T } | Failure> {
    const { folder, record, variables } = this.#options;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const place = await mkdtemp(join(folder, `${task}-`));
    try {
      const [program, input] = [join(place, task), join(place, "request.json")];
      writeDisposable(program, record.programs[task], 0o700);
      writeDisposable(input, JSON.stringify(request));
      const end = await runCommand("/bin/sh", ["-c", 'exec "$0" <"$1"', program, input], {
        timeoutMs,
        signal,
        env: { ...surroundings(place), ...variables },
      });
      const who = `${record.name}'s program ${task}`;
      if (end.kind !== "exited")
        return failed("passing", `${who} failed: ${end.kind === "failed" ? end.reason : "no /bin/sh"}`);
      return answerIn(end, schema) ?? failed("passing", whyUseless(who, end));
    } finally {
      await rm(place, { recursive: true, force: true });
    }
  }
}

/** The answer or the error that the program has printed; null if it is neither. An answer needs exit code 0. */
function answerIn<T>(
  { exitCode, stdout }: { exitCode: number; stdout: string },
  schema: z.ZodType<T>,
): { readonly kind: "value"; readonly value: T } | Failure | null {
  let document: unknown;
  try {
    document = JSON.parse(stdout);
  } catch {
    return null;
  }
  const problem = errorSchema.safeParse(document).data?.error;
  if (problem !== undefined) return failed(problem.kind, oneLine(problem.message));
  const value = schema.safeParse(document);
  return value.success && exitCode === 0 ? { kind: "value", value: value.data } : null;
}

function whyUseless(
  who: string,
  { exitCode, stdout, stderr }: { exitCode: number; stdout: string; stderr: string },
): string {
  const said = oneLine(stderr.trim() === "" ? stdout : stderr);
  return `${who} ended with exit code ${exitCode} and printed no valid answer${said === "" ? "" : `: ${said}`}`;
}

/** The programs get only this of the daemon's environment, so that they find no other account than the given one. */
function surroundings(home: string): NodeJS.ProcessEnv {
  return {
    PATH: process.env["PATH"] ?? "/usr/bin:/bin",
    HOME: home,
    LANG: "C.UTF-8",
    ...proxyVariables(),
    // The clouds' programs must not ask the machine's metadata service for credentials.
    AWS_EC2_METADATA_DISABLED: "true",
    CLOUDSDK_CORE_CHECK_GCE_METADATA: "false",
  };
}
