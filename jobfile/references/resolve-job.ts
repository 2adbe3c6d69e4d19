import { findNodeVariable } from "../../launch/node-variables.ts";
import type { Fault } from "../../model/fault.ts";
import { addressVariable } from "../../model/job/server.ts";
import { looksLikeCredential } from "../../model/secrets/credential-names.ts";
import { DOLLAR, listNames, type Template } from "../../model/text/template.ts";
import { canonical, withLongNames } from "../canonical.ts";
import { isObject, type Entries } from "../merge-patch.ts";
import { PLACEHOLDER } from "../sweep/literal-values.ts";
import { listVariables } from "../variable-list.ts";
import { listMaskedParts } from "./masked-parts.ts";
import { Resolver, toSource, toText, Unresolved, type Source, type Value } from "./resolver.ts";

/** What lies outside a job file. */
export interface Surroundings {
  /** Absent in the mesh, which changes no job. */
  readonly shell?: (name: string) => string | undefined;
  /** The values for secrets that the job only names: from env files and `--env NAME`. */
  readonly given?: ReadonlyMap<string, Source>;
  /** The names of the variables of these pools. Called only if the job has references. */
  readonly listPoolVariables: (pools: readonly string[]) => readonly string[];
  /** The names of a sweep's parameters. */
  readonly parameters?: readonly string[];
}

export type ResolvedJob =
  | { readonly kind: "faults"; readonly faults: readonly Fault[] }
  | {
      readonly kind: "job";
      /** The same object if a node can take it as it is. */
      readonly job: Entries;
      /** For the secrets that `job` only names. */
      readonly secretValues: ReadonlyMap<string, string>;
      readonly leftToImage: readonly string[];
    };

/**
 * An unchecked job in which each reference that is left has a value on the node. A variable that has taken a value from
 * the shell or from a secret becomes a secret.
 */
export function resolveJob(written: Entries, surroundings: Surroundings): ResolvedJob {
  try {
    return rewrite(written, surroundings);
  } catch (error) {
    if (error instanceof Unresolved)
      return { kind: "faults", faults: [canonical(written).asWritten(error.fault)] };
    throw error;
  }
}

function rewrite(written: Entries, surroundings: Surroundings): ResolvedJob {
  const { job, long } = canonical(written);
  const variables = [...listEntries(job, "env"), ...listEntries(job, "secrets")].map((one) => ({
    ...one,
    source: findSource(one, surroundings),
  }));
  const resolver = createResolver(job, variables, surroundings);
  const writer = new Writer(surroundings);
  const secretValues = new Map<string, string>();
  const lists = { env: [] as Entries[], secrets: [] as Entries[] };
  for (const { entry, list, name, source } of variables) {
    const value = resolver.resolve(source);
    const text = toText(value);
    const isGiven = source === surroundings.given?.get(name);
    const isSecretChanged = isGiven || (entry["expand"] !== true && hasReference(source, value));
    if (!value.isChanged && !(list === "secrets" && isSecretChanged)) lists[list].push(entry);
    else if (text === "" || (list !== "secrets" && !value.isHidden))
      lists.env.push({ name, value: writer.write(value, source) });
    else {
      const parts = surroundings.parameters && !isGiven ? withParameterVariables(value.parts) : value.parts;
      const hidden = writer.write({ parts }, source);
      secretValues.set(name, toText({ parts }) ?? hidden);
      lists.secrets.push({ name, ...(toText({ parts }) === null && { expand: true }) });
    }
  }
  for (const [name, value] of listMaskedParts([...resolver.takenFromShell], [...secretValues])) {
    if (variables.some((one) => one.name === name)) continue;
    secretValues.set(name, value);
    lists.secrets.push({ name });
  }
  const { env: _, secrets: __, ...others } = job;
  const properties = changeTexts(others, [], (text, kind, path, name) => {
    const source = toSource(text, { kind, path, isShown: true, ...(name !== undefined && { name }) });
    const value = resolver.resolve(source);
    checkShown(source, value, surroundings);
    return value.isChanged || (kind === "image" && hasReference(source, value))
      ? writer.write(value, source)
      : text;
  }) as Entries;
  const result = { kind: "job", secretValues, leftToImage: [...resolver.leftToImage] } as const;
  if (!writer.hasWritten) return { ...result, job: written };
  const { env, secrets } = lists;
  if (writer.needsDollar && !variables.some(({ name }) => name === DOLLAR.name)) env.push(DOLLAR);
  const changed = { ...properties, env, ...(secrets.length > 0 && { secrets }) };
  // Batch AI's form has only the long name for variables. A named priority stays as `overlay` writes it.
  return { ...result, job: withLongNames(changed, [...long, "env", "priority"]) };
}

/** Writes values as nodes read them. */
class Writer {
  hasWritten = false;
  needsDollar = false;
  readonly #hasShell: boolean;

  constructor({ shell }: Surroundings) {
    this.#hasShell = shell !== undefined;
  }

  write({ parts }: Pick<Value, "parts">, source: Source): string {
    if (!this.#hasShell)
      throw new Unresolved(
        source,
        "a reference that only a submit with the CLI resolves",
        source.kind === "secret"
          ? "a secret with expand: true and no default. For plain text, name the secret in the file, and give its value beside the file"
          : "the value itself, or a new job from gpumesh job submit or gpumesh run",
      );
    this.hasWritten = true;
    const escape = (text: string): string =>
      text.replaceAll(/\$(?=[{A-Za-z_])/g, () => {
        this.needsDollar ||= source.kind !== "secret" || toText({ parts }) === null;
        return `\${${DOLLAR.name}}`;
      });
    return parts.map((part) => (typeof part === "string" ? escape(part) : `\${${part.name}}`)).join("");
  }
}

interface Entry {
  readonly list: "env" | "secrets";
  readonly name: string;
  /** In the form of a list's item. */
  readonly entry: Entries;
}

function listEntries(job: Entries, list: Entry["list"]): readonly Entry[] {
  return listVariables(job[list]).map((entry) => ({ list, name: String(entry["name"]), entry }));
}

function findSource({ list, name, entry }: Entry, { given }: Surroundings): Source {
  const { value, literal, secret, valueSecretReference } = entry;
  const source = { kind: list === "secrets" ? "secret" : "variable", name, path: `${list}.${name}` } as const;
  if (typeof value === "number" || typeof value === "boolean")
    return { ...source, template: [String(value)] };
  if (typeof value === "string")
    return literal === true ? { ...source, template: [value] } : toSource(value, source);
  const isByName = list === "secrets" && (secret ?? valueSecretReference) === undefined;
  return (isByName ? given?.get(name) : undefined) ?? source;
}

function createResolver(
  job: Entries,
  variables: readonly { readonly name: string; readonly source: Source }[],
  { shell, listPoolVariables, parameters = [] }: Surroundings,
): Resolver {
  const alternatives = listObjects(job["alternatives"]);
  const ways = [job, ...alternatives];
  const own = new Map(variables.map(({ name, source }) => [name, source]));
  // Only the node knows which alternative's value counts.
  for (const { name } of alternatives.flatMap((patch) => listEntries(canonical(patch).job, "env")))
    own.set(name, { kind: "variable", name, path: "alternatives" });
  const listFolders = (property: string, word: string): readonly string[] =>
    ways.flatMap((way) => listObjects(way[property]).map(({ id }) => `${word}_${String(id)}`));
  const folders = [
    ...listFolders("inputDirectories", "INPUT"),
    ...listFolders("outputDirectories", "OUTPUT"),
  ];
  const pools = ways.map(findPool);
  const starts = parameters.map((name) => `PARAM_${name.toUpperCase()}__`);
  return new Resolver({
    own: (name) => own.get(name),
    onNode: (name) => {
      const isSet = starts.some((start) => `${name}__`.startsWith(start));
      const ofMesh = isSet ? "always" : (findServerVariable(name, job) ?? findNodeVariable(name, folders));
      return ofMesh !== "always" && listPoolVariables(pools).includes(name) ? "always" : ofMesh;
    },
    ...(shell && { shell }),
    hasImage: ways.some((way) => (way["image"] ?? way["containerSettings"]) !== undefined),
  });

  function findPool(way: Entries): string {
    const { pool = job["pool"] } = canonical(way).job;
    return typeof pool === "string" ? pool : "default";
  }
}

/** Whether the job has `$PORT`, or this address; undefined if its file does not tell. */
function findServerVariable(
  name: string,
  { ready, components, after }: Entries,
): "always" | "never" | undefined {
  if (name === "PORT") return ready || components ? "always" : undefined;
  if (!isObject(components) || !name.startsWith(addressVariable(""))) return undefined;
  if (Object.keys(components).map(addressVariable).includes(name)) return "always";
  return after === undefined ? "never" : undefined;
}

function listObjects(list: unknown): readonly Entries[] {
  return [list].flat().filter(isObject);
}

/** Whether the source has a reference, and not merely the `$word` of a password. */
function hasReference({ template }: Source, value: Value): boolean {
  return (
    toText(value) === null ||
    template?.some((piece) => typeof piece !== "string" && !piece.isDoubtful) === true
  );
}

/** The mesh fills in a sweep's file, but not the values beside it. */
function withParameterVariables(parts: Template): Template {
  return parts.flatMap((part) =>
    typeof part === "string"
      ? part
          .split(PLACEHOLDER)
          .map((text, nth) => (nth % 2 === 0 ? text : { name: `PARAM_${text.toUpperCase()}` }))
      : [part],
  );
}

/** Everybody who sees the job sees its paths, its image and its alternatives. */
function checkShown(source: Source, value: Value, { shell }: Surroundings): void {
  const left = value.parts.find((part) => typeof part !== "string");
  if (source.kind === "image" && left !== undefined)
    throw new Unresolved(
      source,
      `\${${left.name}}, which is hidden or has its value only on the node`,
      `a variable of your shell that the job does not set, or one with a fixed value, as from --env ${left.name}=VALUE`,
    );
  if (!value.isHidden) return;
  const credential = listNames(source.template ?? []).find((name) =>
    looksLikeCredential(name, shell?.(name)),
  );
  if (source.kind === "variable" || credential !== undefined)
    throw new Unresolved(
      source,
      `${credential === undefined ? "a hidden value" : `\${${credential}}`}, which would be shown here`,
      "a value that everybody may see; give any other to the whole job, under secrets",
    );
}

/** The properties that nodes expand as paths. */
const PATH =
  /(?:^|\.)(?:workingDirectory|workdir|checkpoint(?:\.path)?|stdOutErrPathPrefix|inputDirectories\.\d+\.path|outputDirectories\.\d+\.path(?:Pre|Suf)fix|\w+Settings\.(?:python\w+|configFile)Path|launch\.\w+\.(?:script|interpreter))$/;
const IMAGE = /^(?:alternatives\.\d+\.)?(?:containerSettings\.imageSourceRegistry\.)?image$/;
const VARIABLE_OF_ALTERNATIVE =
  /^alternatives\.\d+\.env(?:ironmentVariables)?\.(?:\d+\.value|(?<key>\D\w*))$/;

type Change = (text: string, kind: Source["kind"], path: string, name?: string) => string;

function changeTexts(value: unknown, keys: readonly string[], change: Change, parent: Entries = {}): unknown {
  if (Array.isArray(value))
    return value.map((item, nth) => changeTexts(item, [...keys, String(nth)], change));
  if (isObject(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, changeTexts(item, [...keys, key], change, value)]),
    );
  if (typeof value !== "string" || !value.includes("$") || keys[0]?.startsWith("x-")) return value;
  const place = keys.join(".");
  const path = place.replaceAll(/\.(\d+)/g, "[$1]");
  const variable = VARIABLE_OF_ALTERNATIVE.exec(place);
  if (variable !== null && parent["literal"] !== true)
    return change(value, "variable", path, variable.groups?.["key"] ?? String(parent["name"]));
  if (IMAGE.test(place)) return change(value, "image", path);
  return PATH.test(place) ? change(value, "path", path) : value;
}
