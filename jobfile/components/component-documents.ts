// The components of an unchecked job. Each is a change of the top level, which holds the defaults for all.
import { z } from "zod";
import type { Fault } from "../../model/fault.ts";
import { componentPath } from "../../model/job/component-path.ts";
import { COMPONENTS_MAX } from "../../model/job/components.ts";
import { canonical } from "../canonical.ts";
import { isObject, type Entries } from "../merge-patch.ts";
import { overlay } from "../overlay.ts";
import { nativeJobFile, OF_COMPONENT } from "../schema/job-file-schema.ts";
import { SettingError } from "../settings.ts";
import { listVariables } from "../variable-list.ts";
import { suitsServers } from "./component-rules.ts";

/**
 * A whole job for each component. Its `components` has only the names, by which the rules know such a job. The result is
 * empty for a plain job, and leaves out what the schema refuses.
 */
export function documentsOfComponents(job: Entries): ReadonlyMap<string, Entries> {
  const { components } = job;
  const written = isObject(components) ? Object.entries(components) : [];
  // Each would cost as much as the whole job.
  if (written.length > COMPONENTS_MAX) return new Map();
  const names = Object.fromEntries(written.map(([name]) => [name, {}]));
  const { own: defaults, whole } = splitProperties(job);
  // Only servers take this default.
  const { readyTimeout: _, ...ofOthers } = defaults;
  const ofServers = Object.fromEntries(Object.entries(defaults).filter(([name]) => suitsServers(name)));
  const documents = new Map<string, Entries>();
  for (const [name, patch] of written) {
    if (!isObject(patch)) continue;
    const own = layOver(patch["ready"] ? ofServers : ofOthers, splitProperties(patch).own);
    documents.set(name, { ...whole, ...own, components: names });
  }
  return documents;
}

/**
 * The job with these results of `documentsOfComponents`, which may have changed. It has no defaults left at its top level.
 * The properties of the whole are those of the main component.
 */
export function joinDocuments(job: Entries, documents: ReadonlyMap<string, Entries>): Entries {
  const main = documents.values().find(({ ready }) => ready === undefined) ?? job;
  const written = Object.entries(isObject(job["components"]) ? job["components"] : {});
  const components = written.map(([name, patch]) => {
    const document = documents.get(name);
    // Faulty properties stay for the parser to report.
    const isKnown = document !== undefined && isObject(patch);
    return [name, isKnown ? { ...splitProperties(patch).whole, ...splitProperties(document).own } : patch];
  });
  return { ...splitProperties(main).whole, components: Object.fromEntries(components) };
}

/** The job with each component changed as a job of its own. It is the same object if none has changed. */
export function mapDocuments(job: Entries, change: (one: Entries, component?: string) => Entries): Entries {
  const documents = documentsOfComponents(job);
  if (documents.size === 0) return change(job);
  const changed = new Map([...documents].map(([name, one]) => [name, change(one, name)]));
  return changed.entries().every(([name, one]) => one === documents.get(name))
    ? job
    : joinDocuments(job, changed);
}

/** The properties that a component may have for itself, and the others. */
export function splitProperties(job: Entries): { readonly own: Entries; readonly whole: Entries } {
  const { own = [], whole = [] } = Object.groupBy(Object.entries(job), ([name]) =>
    OF_COMPONENT.includes(name) ? "own" : "whole",
  );
  return { own: Object.fromEntries(own), whole: Object.fromEntries(whole) };
}

/** The fault of a component's document at its place in the file. */
export function placeFault(component: string | undefined, fault: Fault): Fault {
  const [property = ""] = fault.path.split(/[.[]/, 1);
  const isOwn = property === "" || OF_COMPONENT.includes(property);
  return isOwn ? { ...fault, path: componentPath(component, fault.path) } : fault;
}

/** Each component repeats the faults of the whole. */
export function withoutRepeats(faults: readonly Fault[]): readonly Fault[] {
  return [...new Map(faults.map((fault) => [JSON.stringify(fault), fault])).values()];
}

function layOver(defaults: Entries, own: Entries): Entries {
  const [inherited, written] = [readVariables(defaults), readVariables(own)];
  if (inherited === null || written === null) return overlayOrReplace(defaults, own);
  const isRepeated = ({ name, ...source }: Entries): boolean =>
    Object.keys(source).length === 0 && inherited.secrets.some((one) => one["name"] === name);
  const added = { ...written, secrets: written.secrets.filter((one) => !isRepeated(one)) };
  const { env, secrets } = canonical(own).job;
  const named = new Set([...added.env, ...added.secrets].map(({ name }) => name));
  const merge = (list: keyof Variables, given: unknown): Entries => {
    const kept = given === null ? [] : inherited[list].filter(({ name }) => !named.has(name));
    const all = [...added[list].filter(({ value }) => value !== null), ...kept];
    return all.length === 0 ? {} : { [list]: all };
  };
  const others = overlayOrReplace(withoutVariables(defaults), withoutVariables(own));
  return { ...others, ...merge("env", env), ...merge("secrets", secrets) };
}

/** The schema then reports the value that fits nothing. */
function overlayOrReplace(defaults: Entries, own: Entries): Entries {
  try {
    return overlay(defaults, own);
  } catch (error) {
    if (error instanceof SettingError) return { ...defaults, ...own };
    throw error;
  }
}

type Variables = Readonly<Record<"env" | "secrets", readonly Entries[]>>;

const variables = z.object({ env: nativeJobFile.shape.env, secrets: nativeJobFile.shape.secrets });

/** As lists, because a component adds to those of the top level in whichever form they have. Null if one is faulty. */
function readVariables(job: Entries): Variables | null {
  const { env, secrets, environmentVariables } = canonical(job).job;
  // A null removes an inherited variable.
  const set = isObject(env) ? Object.fromEntries(Object.entries(env).filter(([, one]) => one !== null)) : env;
  const isValid = variables.safeParse({ env: set ?? undefined, secrets: secrets ?? undefined }).success;
  if (!isValid || environmentVariables !== undefined) return null;
  const list = isObject(env) ? Object.entries(env).map(([name, value]) => ({ name, value })) : env;
  return { env: listVariables(list), secrets: listVariables(secrets) };
}

function withoutVariables(job: Entries): Entries {
  const { env: _, environmentVariables: __, secrets: ___, ...others } = job;
  return others;
}
