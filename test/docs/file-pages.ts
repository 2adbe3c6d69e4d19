import {
  JOB_FILE_BYTES_MAX,
  JOB_FILE_DEPTH_MAX,
  JOB_FILE_TOKENS_MAX,
  JOB_FILE_VALUES_MAX,
  LIST_ENTRIES_MAX,
  PATH_LENGTH_MAX,
  PROCESS_COUNT_MAX,
  TEXT_LENGTH_MAX,
} from "../../jobfile/limits.ts";
import { LONG_NAMES } from "../../model/job/long-names.ts";
import { poolFile } from "../../jobfile/pool-file.ts";
import { batchAiProperties, nativeJobFile } from "../../jobfile/schema/job-file-schema.ts";
import { toolkitShape } from "../../jobfile/schema/toolkit-schema.ts";
import { sweepFile } from "../../jobfile/sweep/sweep-file.ts";
import { code, codeBlock, headingLink, page, table } from "./markdown.ts";
import { Repeats } from "./repeats.ts";
import { addDescribed, fileProperties, propertySection, type Property } from "./schema-text.ts";

const LIMITS = {
  "Bytes of a file": JOB_FILE_BYTES_MAX,
  "YAML tokens of a file": JOB_FILE_TOKENS_MAX,
  "Levels of nesting": JOB_FILE_DEPTH_MAX,
  "Values after YAML aliases are expanded": JOB_FILE_VALUES_MAX,
  "Characters of a string": TEXT_LENGTH_MAX,
  "Characters of a path": PATH_LENGTH_MAX,
  "Entries of a list, except the `values` of a sweep": LIST_ENTRIES_MAX,
  "Ranks of a job": PROCESS_COUNT_MAX,
};

export function renderJobFilePage(): string {
  const all = fileProperties(nativeJobFile);
  const general = all.filter(isGeneral);
  const batchAi = fileProperties(batchAiProperties).filter((property) => !isToolkit(property));
  const repeats = new Repeats();
  const section = (property: Property): readonly string[] => propertySection(property, repeats);
  return page("Job file reference", "the schemas in jobfile/", [
    "A job file is YAML or JSON. It needs a `command`, or in its place `launch` or one of the [toolkit blocks](#toolkit-blocks). All other\nproperties are optional. Some also have a [long name](#long-names).",
    codeBlock(
      "yaml",
      "name: train\nnodes: 2\ngpus: 8\ntime: 12h\nshared: true\ncheckpoint: out\ncommand: torchrun train.py",
    ),
    "[Submitting jobs](../jobs/submitting.md) is the introduction, and `gpumesh job schema` prints the JSON Schema for\neditors. This page also covers [Batch AI's form](#batch-ais-form), the [sweep file](#sweep-file) and the [limits](#limits).",
    "## Properties",
    general.map(({ name }) => headingLink(name)).join(",\n"),
    ...general.flatMap(section),
    "## Long names",
    "Job files, alternatives and `--set` take either name. One file may not give both names of a property.",
    table(
      ["Property", "Long name"],
      Object.entries(LONG_NAMES).map(([name, long]) => [headingLink(name), code(long)]),
    ),
    "`cluster.id` may be a path that ends with the pool's name. An empty `constraints` means `time: 7d`.",
    "## Toolkit blocks",
    "A toolkit block says how to start a framework, and comes from Azure Batch AI. A job can have one such block instead of `command`.",
    ...all.filter(isToolkit).flatMap(section),
    "## Batch AI's form",
    "In a [file of Batch AI](../from-batch-ai.md), `name` is at the top level and the rest of the job is under `properties`.\n`properties` accepts only a toolkit block and the following:",
    batchAi.map(({ name, isRequired }) => `- ${code(name)}${isRequired ? " (required)" : ""}`).join("\n"),
    "## Sweep file",
    "`gpumesh sweep create FILE` takes this file. [Sweeps](../jobs/sweeps.md) has an example.",
    ...fileProperties(sweepFile).flatMap(section),
    "## Limits",
    table(
      ["Quantity", "Maximum"],
      Object.entries(LIMITS).map(([name, most]) => [name, most.toLocaleString("en-US")]),
    ),
  ]);
}

export function renderPoolFilePage(): string {
  const repeats = new Repeats();
  addDescribed(repeats, "a job file", "job-file.md", fileProperties(nativeJobFile).filter(isGeneral));
  return page("Pool file reference", "jobfile/pool-file.ts", [
    "A pool file is YAML or JSON. `gpumesh pool set POOL -f FILE` replaces the pool's previous file. So a file that holds only `{}` removes\nevery setting except the queue order (`order`). [Changing settings](../operating/node-setup.md#changing-settings) shows how to print the file or change one setting.",
    "## Properties",
    ...fileProperties(poolFile).flatMap((property) => propertySection(property, repeats)),
  ]);
}

function isGeneral(property: Property): boolean {
  return !isToolkit(property) && !isLongName(property);
}

function isToolkit({ name }: Property): boolean {
  return name in toolkitShape;
}

/** The table of long names stands for these. The other two hold properties of their own too. */
function isLongName({ name }: Property): boolean {
  const isListed = Object.values(LONG_NAMES).some((long) => long.split(".")[0] === name);
  return isListed && name !== "resources" && name !== "containerSettings";
}
