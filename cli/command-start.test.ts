import { Command } from "commander";
import { expect, it } from "vitest";
import { checkCommandStart } from "./command-start.ts";

function check(line: string): string | null {
  const program = new Command().enablePositionalOptions();
  const commands = {
    run: program.command("run").argument("<command...>").passThroughOptions(),
    exec: program.command("exec").argument("<id>").argument("[command...]"),
    get: program.command("get").argument("[path...]"),
  };
  for (const one of Object.values(commands)) one.option("-u, --upload").option("--mark <pattern>");
  const argv = line.split(" ");
  program.parse(argv, { from: "user" });
  return checkCommandStart(commands[argv[0] as "run"], argv);
}

it.each([
  "run --upload true -- sh train.sh",
  "run -u False --mark x -- sh train.sh",
  "exec 12 --upload 1 -- ls",
])("refuses %s", (line) => expect(() => check(line)).toThrow("takes no value"));

it.each([
  ["run --mark a.pt b.pt -- sh train.sh", "begins at b.pt"],
  ["run npm test -- --watch", "begins at npm"],
  ["run --upload true sh train.sh", "true is the job's command"],
])("warns of %s", (line, warning) => expect(check(line)).toContain(warning));

it.each([
  "run --upload true",
  "run --upload -- true now",
  "run -- npm test -- --watch",
  "run --mark true sh train.sh",
  "exec 12 -- ls",
  "exec -- 12 ls",
  "get a -- b",
])("takes %s", (line) => expect(check(line)).toBeNull());
