import { LIST_ENTRIES_MAX } from "../../jobfile/limits.ts";
import { SlurmError } from "./getopt.ts";

const HOSTS_MAX = 65_536;
const HOST_LENGTH_MAX = 255;

/** `expandHostlist` for the nodes that a job names or excludes. */
export function expandNodeList(list: string): readonly string[] {
  const nodes = expandHostlist(list);
  if (nodes.length <= LIST_ENTRIES_MAX) return nodes;
  throw new SlurmError(
    `${list.slice(0, 200)} stands for ${nodes.length} nodes, but a job can name or exclude at most ${LIST_ENTRIES_MAX}; choose its nodes by pool or label instead`,
  );
}

/** The hosts of a list such as `a[08-10],b,10.0.0.4`. Throws a SlurmError. */
export function expandHostlist(list: string): readonly string[] {
  const invalid = (why: string): SlurmError =>
    new SlurmError(`Invalid hostlist: ${list.slice(0, 200)}: ${why}`);
  const hosts: string[] = [];
  const expand = (start: string, rest: string): void => {
    const [, before, ranges, after = ""] = /^([^[\]]*)(?:\[([^[\]]*)\](.*))?$/s.exec(rest) ?? [];
    if (before === undefined) throw invalid("its brackets do not match");
    if (start.length + before.length > HOST_LENGTH_MAX) throw invalid("a name is too long");
    if (ranges === undefined && hosts.push(start + before) > HOSTS_MAX)
      throw invalid(`it has more than ${HOSTS_MAX} hosts`);
    for (const range of ranges?.split(",") ?? []) {
      const [, first, last = first] = /^(\d{1,9})(?:-(\d{1,9}))?$/.exec(range) ?? [];
      if (first === undefined || Number(last) < Number(first)) throw invalid("write ranges as in a[1-4,7]");
      for (let number = Number(first); number <= Number(last); number++)
        expand(start + before + String(number).padStart(first.length, "0"), after);
    }
  };
  for (const word of list.match(/(?:\[[^[\]]*\]|[^\s,])+/g) ?? []) expand("", word);
  return hosts;
}
