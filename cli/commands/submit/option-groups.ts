import type { Command, Option } from "commander";

const GROUPS = {
  "Common options:": "name gpus gpu nodes shared checkpoint time detach env set",
  "Code and environment:":
    "workdir upload no-upload no-shared upload-env follow-links setup setup-refresh image pull secret gpu-ids",
  "Data and results:": "data inputs-from volume export no-export",
  "Launching:": "launcher mpi processes every-node pty",
  "Resources and queueing:": "slots memory pool priority workspace after begin",
  "Restarts:":
    "retries resume-args resume-from checkpoint-exclude node-timeout on-time-limit on-hang hang-after",
};

/** Sorts the options of a command under headings. @param rest the heading of all others */
export function groupOptions(command: Command, rest: string): Command {
  const order = Object.entries(GROUPS).flatMap(([heading, names]) =>
    names.split(" ").map((name) => ({ heading, name })),
  );
  const place = (option: Option): number => {
    const at = order.findIndex(({ name }) => name === option.name());
    return at < 0 ? order.length : at;
  };
  // Commander prints headings in the order of this list.
  (command.options as Option[]).sort((a, b) => place(a) - place(b));
  for (const option of command.options) option.helpGroup(order[place(option)]?.heading ?? rest);
  return command;
}
