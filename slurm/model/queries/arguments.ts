import { getopt, SlurmError, type OptionTable, type ParsedWords } from "../getopt.ts";
import { expandHostlist } from "../hostlist.ts";
import { CLUSTER_NAME, type Cluster } from "./cluster.ts";

export interface Syntax {
  readonly options: OptionTable;
  /** The variables that give defaults: SQUEUE_SORT stands for `--sort`. */
  readonly variables?: RegExp;
  readonly takesOperands?: true;
  /** A repeated option adds to its list. Otherwise the last one counts. */
  readonly accumulates?: true;
}

/** The words of a query. An unknown option may be a filter, so it is an error. */
export class Arguments {
  readonly operands: readonly string[];
  readonly #values = new Map<string, string>();

  constructor(syntax: Syntax, words: readonly string[], environment: Cluster["environment"]) {
    const parse = (some: readonly string[], source = ""): ParsedWords => {
      const parsed = getopt(syntax.options, some, "end");
      const [word] = [...parsed.unknown, ...(syntax.takesOperands ? [] : parsed.operands)];
      if (word !== undefined)
        throw new SlurmError(`${source || word} is not supported: --help lists the options`);
      return parsed;
    };
    const { options, operands } = parse(words);
    this.operands = operands;
    for (const [name, value] of options)
      this.#values.set(name, syntax.accumulates && this.has(name) ? `${this.raw(name)},${value}` : value);
    for (const [variable, text] of Object.entries(environment)) {
      if (!text || !syntax.variables?.test(variable)) continue;
      for (const [name, value] of parse(
        [`--${variable.replace(/^\w+?_/, "").toLowerCase()}=${text}`],
        variable,
      ).options)
        if (!this.has(name)) this.#values.set(name, value);
    }
    if (this.list("clusters")?.some((name) => name !== "all" && name !== CLUSTER_NAME))
      throw new SlurmError(`--clusters: the only cluster is ${CLUSTER_NAME}`);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  raw(name: string): string | undefined {
    return this.#values.get(name);
  }

  /** An empty value is an error: it usually comes from an unset variable, and must not select everything. */
  text(name: string): string | undefined {
    const text = this.#values.get(name);
    if (text !== undefined && !/[^,\s]/.test(text)) throw new SlurmError(`--${name} needs a value`);
    return text;
  }

  list(name: string): string[] | undefined {
    return this.text(name)
      ?.split(",")
      .map((item) => item.trim())
      .filter((item) => item !== "");
  }

  hosts(name: string): readonly string[] | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : expandHostlist(text);
  }
}

/** Whether a filter is absent, or has one of the values. */
export function allows(filter: readonly string[] | undefined, ...values: readonly string[]): boolean {
  return filter === undefined || values.some((value) => filter.includes(value));
}
