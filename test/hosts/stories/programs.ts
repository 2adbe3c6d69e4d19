import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  HELD_FILE,
  listJobs,
  PROJECT_FILES,
  type Setup,
  type Story,
  type StoryJob,
  type Turn,
} from "./story.ts";

export const FUNCTIONS_PATH = join(import.meta.dirname, "story.sh");
/** Each host serves the folder that all have at this port of its loopback. */
export const HTTP_PORT = 8099;
export const TASKS = [0, 1];

/** Like real programs, these two do not name what they read. */
const BUILD = `find . -name "*.c" | while read -r source; do cp "$source" "\${source%.c}.so"; done\n`;
const PREPARE = 'touch "split-$(printenv SPLIT)"\n';

/** The files of the story's project, by path. All hosts have the folder `control`. */
export function listProjectFiles(story: Story, control: string): Readonly<Record<string, string>> {
  const toLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");
  return {
    ...Object.fromEntries(PROJECT_FILES.map((path) => [path, `${path}\n`])),
    ...Object.fromEntries(
      listJobs(story).map((job) => [`${job.name}.sh`, toLines(writeProgram(story, job, control))]),
    ),
    ...Object.fromEntries(
      listJobs(story).map((job) => [`batch-${job.name}.sh`, toLines(writeBatchScript(job))]),
    ),
    ...(story.gitIgnore.length > 0 && { ".gitignore": toLines(story.gitIgnore) }),
    ...(story.meshIgnore.length > 0 && { ".gpumeshignore": toLines(story.meshIgnore) }),
    "../items.txt": toLines(TASKS.map(String)),
    "story.sh": readFileSync(FUNCTIONS_PATH, "utf8"),
    "build.sh": BUILD,
    "prepare.sh": PREPARE,
  };
}

export function writeSetup(setup: Setup, control: string): string {
  return {
    variable: "sh prepare.sh",
    build: "sh build.sh",
    clone: `git clone -q http://127.0.0.1:${HTTP_PORT}/${basename(control)}/remote/.git lib`,
  }[setup];
}

function writeBatchScript({ name, shape }: StoryJob): readonly string[] {
  return ["#!/bin/sh", `${shape === "gang" ? "srun " : ""}sh ${name}.sh data`];
}

/** The program runs the line in `$SETUP` first, which only the run on the shared disk sets. */
function writeProgram({ hasVenv }: Story, job: StoryJob, control: string): readonly string[] {
  const { name, shape, exitCode } = job;
  const index = job.command === "map" ? "${GPUMESH_ARRAY_INDEX:-$1}" : "${GPUMESH_ARRAY_INDEX:-0}";
  return [
    "set -e",
    ". ./story.sh",
    `begin ${control} ${name} ${shape === "gang" ? 2 : 1} "${index}"`,
    `turn 0 "$SETUP"`,
    ...(shape === "array" ? writeTask(job) : writeWork(job, hasVenv)),
    ...(job.lingers ? [`turn 0 ': >$control.worked'`, 'await "$control.end"'] : []),
    `exit ${exitCode}`,
  ];
}

/** Tasks do not depend on each other, so none looks at another's files. */
function writeTask({ name, command, hasOneOutput, table }: StoryJob): readonly string[] {
  const own = `part-${name}.00000$index.txt`;
  return [
    `report before '*-${name}.*'`,
    `write ${own} "task $index"`,
    `[ ! -f model.txt ] || cat model.txt >>${own}`,
    ...(hasOneOutput && command !== "map" ? [`write last-${name}.txt "task $index"`] : []),
    ...(table === "none" ? [] : [`append rows-${name}.csv "task $index"`]),
    `report after "*-${name}.*$((1 - index)).???"`,
    ...(table === "numbered" ? [`mv rows-${name}.csv rows-${name}.00000$index.csv`] : []),
    // A map promises that all files of one name arrive, under the names that they have had so far.
    ...(hasOneOutput && command === "map" ? [`[ -z "$GPUMESH_MAP_RUN" ] || mv ${own} part-${name}.txt`] : []),
  ];
}

function writeWork(job: StoryJob, hasVenv: boolean): readonly string[] {
  const { name, interruption, checkpoint } = job;
  const all = [
    { rank: 0, line: `write result-${name}.txt ${hasVenv ? '"$(tool || echo no tool)"' : name}` },
    ...job.turns,
    ...listHeldTurns(job),
  ].map(({ rank, line }) => `turn ${rank} '${line}'`);
  if (checkpoint === null)
    return [
      ...(interruption === "none" ? [] : ["interrupt 'exit 4'"]),
      "report before",
      ...all,
      "report after",
    ];
  const half = 1 + Math.ceil(job.turns.length / 2);
  const [begin, end] = [
    ["report before", ...all.slice(0, half)],
    [...all.slice(half), "report after"],
  ];
  const save = `turn 0 'write ${checkpoint}/state.txt ${name}'`;
  const stop =
    interruption === "none" ? [] : [`interrupt '${interruption === "requeue" ? "sleep 600" : "exit 4"}'`];
  if (interruption === "retry" || interruption === "rerun")
    return [...stop, ...begin, save, "report resumed", ...end];
  if (!job.savesInTime) return [...begin, ...stop, save, "report resumed", ...end];
  return ['if [ "$run" = first ]; then', ...begin, save, "fi", ...stop, "report resumed", ...end];
}

/** Both versions have one length, and are usually of one second. */
function listHeldTurns({ name, heldFile }: StoryJob): readonly Turn[] {
  if (heldFile === "none") return [];
  // BusyBox's cat would use sendfile, which the shared folder cannot keep up to date.
  const readOld = `dd <&3 >held-${name}.txt 2>/dev/null; exec 3<&-`;
  const readNew = `copy ${HELD_FILE} opened-${name}.txt`;
  const open = `exec 3<${HELD_FILE}; dd bs=1 count=1 <&3 >/dev/null 2>&1`;
  return [
    { rank: 0, line: `write ${HELD_FILE} version-1` },
    { rank: 1, line: heldFile === "closed first" ? `${open}; ${readOld}` : open },
    { rank: 0, line: `${heldFile === "rewritten" ? "write" : "replace"} ${HELD_FILE} version-2` },
    {
      rank: 1,
      line: { rewritten: readOld, replaced: `${readNew}; ${readOld}`, "closed first": readNew }[heldFile],
    },
  ];
}
