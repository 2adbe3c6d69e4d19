import { quoteWord } from "../../launch/shell.ts";
import { choicesOf, COMMAND, type Row, type Setting } from "./choices.ts";
import { CONTROL, type Site, type User } from "./site.ts";

const POOL_DEFAULTS = ["slotsPerNode", "shared", "outputs", "export", "maxRetries", "time", "onTimeLimit"];
const SWEEP = { parameters: { lr: { values: [1] } }, metric: { name: "loss", goal: "minimize" } };

/** The user whose job it is. */
export function ownerOf({ user }: Row): User {
  return user === "token" ? "operator" : user;
}

/** Submits the training as the row says, and returns the number of the job, array or sweep. */
export async function submit(
  site: Site,
  row: Row,
  name: string,
  more: readonly Setting[] = [],
): Promise<number> {
  const control = `${CONTROL}/${name}`;
  const settings: readonly Setting[] = [
    ["--slots 0.25", { slotsPerNode: 0.25 }],
    ["--secret SALT", { secrets: [{ name: "SALT" }] }],
    ["--resume-args=--resume", { resumeArgs: "--resume" }],
    [`--env CONTROL=${control}`, { environmentVariables: { CONTROL: control } }],
    ...choicesOf(row).flatMap((choice) => choice.settings ?? []),
    ...more,
  ];
  const defaults = row.defaults === "pool" ? settings.filter(canBeDefault) : [];
  const own = settings.filter((setting) => !defaults.includes(setting));
  const script = row.user === "token" ? withPython(row, name, own) : withCli(row, name, own);
  const output = await site.withDefaults(row.pool, propertiesOf(defaults), () =>
    site.shell(ownerOf(row), script),
  );
  return Number(/^\d+$/m.exec(output)?.[0]);
}

function withCli(row: Row, name: string, settings: readonly Setting[]): string {
  const activate = row.software === "venv" ? ". ~/venv/bin/activate;" : "";
  const options = settings.map(([words]) => words).join(" ");
  return `${activate} gpumesh run --detach --name ${name} ${options} -- ${COMMAND}`;
}

function withPython(row: Row, name: string, settings: readonly Setting[]): string {
  const job = propertiesOf(settings);
  const file = row.kind === "sweep" ? { name, ...SWEEP, job } : { name, ...job };
  return `python3 -B submit.py ${quoteWord(JSON.stringify(file))}`;
}

function canBeDefault([, properties]: Setting): boolean {
  return Object.keys(properties).some((name) => POOL_DEFAULTS.includes(name));
}

function propertiesOf(settings: readonly Setting[]): object {
  return Object.assign({}, ...settings.map(([, properties]) => properties)) as object;
}
