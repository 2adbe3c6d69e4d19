import { SEARCH_PATHS } from "../../model/text/search-paths.ts";
import { VARIABLES_LENGTH_MAX } from "../../model/text/environment-limits.ts";
import { readTemplate, type Reference, type Template } from "../../model/text/template.ts";

/** A variable, a path or an image, as the user wrote it. */
export interface Source {
  readonly kind: "variable" | "secret" | "path" | "image";
  /** Of a variable or secret. */
  readonly name?: string;
  /** Its place, for faults. */
  readonly path: string;
  /** Null for a text that `readTemplate` refuses; absent for a secret whose value only the mesh may have. */
  readonly template?: Template | null;
  /** For a line of an env file: the lines above it that it names. It does not see those below. */
  readonly above?: ReadonlyMap<string, Source | undefined>;
  /** It cannot become a secret. */
  readonly isShown?: true;
}

/** Where names have their values, in the order in which they are tried. */
export interface Scope {
  own(name: string): Source | undefined;
  /** The names that gpumesh and the job's pool set. `unseen`: the node does not expand this source. */
  onNode(name: string, source: Source): "always" | "sometimes" | "never" | "unseen";
  /** Absent in the mesh. */
  readonly shell?: (name: string) => string | undefined;
  /** The image may have any name. */
  readonly hasImage: boolean;
}

export interface Value {
  /** Text, and the references that are left for the node. These have no defaults. */
  readonly parts: Template;
  /** It has a value of the shell or of a secret. */
  readonly isHidden: boolean;
  /** A node would not come to it from the text as written. */
  readonly isChanged: boolean;
}

/** Its fault quotes no value. */
export class Unresolved extends Error {
  readonly fault;

  constructor({ path }: Source, found: string, allowed: string) {
    super(found);
    this.fault = { path, found, allowed };
  }
}

/** Each link takes space on the stack. */
const DEPTH_MAX = 1_100;

/** Resolves at the submit all references that a node cannot. */
export class Resolver {
  /** The names that nothing but the image can have. */
  readonly leftToImage = new Set<string>();
  /** The values of the shell that variables and secrets have taken, by their names there. */
  readonly takenFromShell = new Map<string, string>();
  readonly #scope: Scope;
  readonly #done = new Map<Source, Value>();
  readonly #open = new Set<Source>();
  #depth = 0;
  #inserted = 0;

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  /** @throws Unresolved, after which the resolver is not to be used again */
  resolve(source: Source): Value {
    const known = this.#done.get(source);
    if (known !== undefined) return known;
    if (source.template === null)
      throw new Unresolved(
        source,
        'a "${" that begins no reference',
        `\${NAME}, \${NAME:-default} or \${NAME-default}${adviseOnText(source)}`,
      );
    this.#open.add(source);
    const value = this.#fill(source.template ?? [], source);
    this.#open.delete(source);
    this.#done.set(source, value);
    return value;
  }

  #fill(template: Template, source: Source): Value {
    if (++this.#depth > DEPTH_MAX)
      throw new Unresolved(
        source,
        "a long chain of references",
        "fewer variables that each refer to the next",
      );
    const values = template.map((piece) =>
      typeof piece === "string" ? only(piece) : this.#find(piece, source),
    );
    this.#depth--;
    const parts: (string | Reference)[] = [];
    for (const part of values.flatMap((value) => value.parts)) {
      const last = parts.at(-1);
      if (typeof part === "string" && typeof last === "string") parts[parts.length - 1] = last + part;
      else if (part !== "") parts.push(part);
    }
    return {
      parts,
      isHidden: values.some(({ isHidden }) => isHidden),
      isChanged: values.some(({ isChanged }) => isChanged),
    };
  }

  #find(reference: Reference, source: Source): Value {
    const { name, fallback, isDoubtful } = reference;
    const found = this.#findInJob(reference, source) ?? this.#findInShell(reference, source);
    if (isDoubtful && source.kind === "secret") {
      // In an env file, bash and Docker Compose take it for a reference.
      if (found === undefined && source.above === undefined) return only(`$${name}`);
      throw new Unresolved(
        source,
        found === undefined
          ? "a $NAME that is not set, or a part of a password"
          : `$${name}, which may be a variable or a part of a password`,
        `${found === undefined ? "${NAME} for a variable that is set" : `\${${name}} for the variable`}${adviseOnText(source)}`,
      );
    }
    if (fallback !== undefined) {
      const isSet = found !== undefined && (found.parts.length > 0 || !fallback.ifEmpty);
      return { ...(isSet ? found : this.#fill(fallback.template, source)), isChanged: true };
    }
    if (found !== undefined) return found;
    if (this.#mayBeInImage(reference, source)) {
      this.leftToImage.add(name);
      return only({ name });
    }
    const cure = this.#scope.shell
      ? `Export ${name} in your shell, or give --env ${name}=VALUE`
      : `Give the job a variable ${name}, or write its value here`;
    const allowed = /^(?:GPUMESH_|AZ_BATCH)/.test(name)
      ? "a variable that gpumesh sets for the whole job; use the others in the command (docs/reference/environment.md)"
      : `a variable that is set. ${cure}${adviseOnText(source)}`;
    throw new Unresolved(source, `\${${name}}, which is not set`, allowed);
  }

  #findInJob({ name, fallback }: Reference, source: Source): Value | undefined {
    const earlier = source.above?.get(name);
    const own = name === source.name ? undefined : this.#scope.own(name);
    if (earlier !== undefined && earlier !== own) return this.#insert(this.resolve(earlier), source);
    const isBelow = earlier === undefined && own?.above !== undefined && source.above !== undefined;
    if (own !== undefined && !isBelow) return this.#findOwn(name, own, source);
    const onNode = this.#scope.onNode(name, source);
    if (onNode === "unseen") return undefined;
    if (onNode === "always" || extendsSearchPath(name, source)) return only({ name });
    if (onNode === "never") return undefined;
    if (fallback === undefined) return name === source.name ? undefined : only({ name });
    if (!/^(?:GPUMESH_|AZ_BATCH)/.test(name)) return undefined;
    throw new Unresolved(
      source,
      `a default for ${name}, which only some jobs have`,
      `\${${name}}, or the default in the command, whose shell runs on the node`,
    );
  }

  #findOwn(name: string, own: Source, source: Source): Value {
    // The check of the job's environment refuses a circle.
    if (own.template === undefined || this.#open.has(own)) return only({ name });
    const value = this.resolve(own);
    const isHidden = value.isHidden || own.kind === "secret";
    const canHide = source.isShown !== true && this.#scope.shell !== undefined;
    // A reference in the value may mean another variable here.
    if (toText(value) === null || (isHidden && !canHide)) return only({ name });
    return this.#insert({ parts: value.parts, isHidden, isChanged: isHidden }, source);
  }

  #findInShell(reference: Reference, source: Source): Value | undefined {
    const { name } = reference;
    const text = this.#scope.shell?.(name);
    if (text === undefined) return undefined;
    if (name !== source.name && this.#mayBeInImage(reference, source))
      throw new Unresolved(
        source,
        `\${${name}}, which your shell sets and the image may set too`,
        `one of the two. For your value, add --env ${name}; for the image's, submit with: env -u ${name} gpumesh ...`,
      );
    if (source.isShown !== true) this.takenFromShell.set(name, text);
    return this.#insert({ parts: text === "" ? [] : [text], isHidden: true, isChanged: true }, source);
  }

  /** `NAME: ${NAME}` would change nothing in an image, so it asks for the user's value. */
  #mayBeInImage({ name, fallback }: Reference, source: Source): boolean {
    if (!this.#scope.hasImage || source.kind !== "variable" || fallback !== undefined) return false;
    return name !== source.name || hasText(source, /./);
  }

  #insert(value: Value, source: Source): Value {
    for (const part of value.parts) this.#inserted += (typeof part === "string" ? part : part.name).length;
    if (this.#inserted <= VARIABLES_LENGTH_MAX) return value;
    throw new Unresolved(
      source,
      "references that insert too much",
      `at most ${VARIABLES_LENGTH_MAX} characters`,
    );
  }
}

export function toSource(text: string, source: Omit<Source, "template">): Source {
  return { ...source, template: readTemplate(text) };
}

/** Null if a reference is left. */
export function toText({ parts }: Pick<Value, "parts">): string | null {
  return parts.every((part) => typeof part === "string") ? parts.join("") : null;
}

function only(part: string | Reference): Value {
  return { parts: [part], isHidden: false, isChanged: false };
}

function extendsSearchPath(name: string, source: Source): boolean {
  return name === source.name && SEARCH_PATHS.has(name) && hasText(source, /:/);
}

function hasText({ template }: Source, pattern: RegExp): boolean {
  return template?.some((piece) => typeof piece === "string" && pattern.test(piece)) === true;
}

/** The way to mean the text itself. */
function adviseOnText({ kind, name, above }: Source): string {
  if (above !== undefined) return ". For plain text, put the value into single quotes";
  if (kind === "image") return "";
  if (kind === "path") return '. For a "$" in a path, write ${DOLLAR}, and set the variable DOLLAR to "$"';
  const fromShell = `export ${name} with that value and give`;
  return kind === "secret"
    ? `. For plain text, ${fromShell} --secret ${name}`
    : `. For plain text, ${fromShell} --env ${name}, or write {name, value, literal: true} in the job file's env`;
}
