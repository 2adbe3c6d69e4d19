import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { Choice } from "./choice.ts";
import { empty, filterBox } from "./controls.ts";
import { LogPane } from "./log-pane.ts";
import { LogTail } from "./log-tail.ts";
import { param, setParams } from "./route.ts";

interface Source {
  readonly attempt: number;
  readonly command: string;
  readonly stdout: LogTail;
  readonly stderr: LogTail;
}

/** The output of one command of one attempt. The URL names both; by default, the command that made the newest fail. */
export class JobLog {
  readonly #streams: Choice<"both" | "stdout" | "stderr">;
  #source: Source | null = null;

  constructor(changed: () => void) {
    this.#streams = new Choice("stream", ["both", "stdout", "stderr"], changed);
  }

  get #tails(): readonly LogTail[] {
    return this.#source === null ? [] : [this.#source.stdout, this.#source.stderr];
  }

  async readOn(job: Job): Promise<void> {
    const { attempt, command } = chooseSource(job);
    if (command === undefined) this.#source = null;
    else if (this.#source?.attempt !== attempt || this.#source.command !== command) {
      const tail = (stream: "STDOUT" | "STDERR"): LogTail =>
        new LogTail({ jobId: job.id, attempt, command, stream });
      this.#source = { attempt, command, stdout: tail("STDOUT"), stderr: tail("STDERR") };
    }
    await Promise.all(this.#tails.map((tail) => tail.readOn()));
  }

  view(job: Job): ComponentChild {
    const source = this.#source;
    const filter = param("filter");
    const hasGap = this.#tails.some((tail) => tail.log.hasGap);
    const order = job.state === "failed" ? (["stderr", "stdout"] as const) : (["stdout", "stderr"] as const);
    const panes = order.flatMap((title) => {
      if (!source?.[title].log.offset || !["both", title].includes(this.#streams.value)) return [];
      const key = `${source.attempt} ${source.command} ${title} ${filter}`;
      return h(LogPane, { key, title, filter, lines: source[title].terminal.lines });
    });
    return [
      h(
        "div",
        { class: "job-tools" },
        filterBox("filter", "Filter lines"),
        sourceMenus(job),
        this.#streams.view("Stream"),
      ),
      panes.length === 0
        ? empty("No output", "Lines appear here as the job prints them.")
        : h("div", { class: "log-panes" }, panes),
      this.#tails.some(({ log }) => log.mayBeTruncated) &&
        h("p", { class: "quiet" }, "This output may lack the last lines: the node was lost or rebooted."),
      hasGap &&
        h("p", { role: "alert" }, "This output is incomplete: its beginning was dropped at the log limit."),
      this.#tails.some(({ isPartial }) => isPartial) &&
        h(
          "p",
          { class: "quiet" },
          `This is the end of the log. For all ${hasGap ? "that is left" : "of it"}: `,
          h("code", null, `gpumesh job logs ${job.component?.label ?? job.id}`),
        ),
    ];
  }
}

/** Menus for the attempt and the command, where there are several. */
function sourceMenus(job: Job): ComponentChild {
  const { command, commands } = chooseSource(job);
  return [attemptMenu(job), menu("Task", commands, command)];
}

export function attemptMenu(job: Job): ComponentChild {
  const attempts = job.attempts.map(({ number }) => String(number));
  return menu("Attempt", attempts, String(chooseSource(job).attempt));
}

/** A menu whose value is the URL's parameter with the label's name. */
export function menu(label: string, values: readonly string[], value: string | undefined): ComponentChild {
  const onChange = (event: Event): void =>
    setParams({ [label.toLowerCase()]: (event.target as HTMLSelectElement).value });
  const options = values.map((each) => h("option", { value: each }, each));
  return values.length > 1 && h("label", null, label, " ", h("select", { value, onChange }, options));
}

export function chooseSource({ attempts, component, components }: Job): {
  attempt: number;
  command: string | undefined;
  commands: readonly string[];
} {
  const attempt = attempts.find(({ number }) => String(number) === param("attempt")) ?? attempts.at(-1);
  const commands = attempt?.parts.flatMap((part) => part.commands) ?? [];
  const reason = attempt?.reason.replace(`component ${(component ?? components[0])?.name}: `, "");
  const command =
    commands.find((name) => name === param("task")) ??
    commands.find((name) => reason?.startsWith(`${name} on node `)) ??
    commands[0];
  return { attempt: attempt?.number ?? 0, command, commands };
}
