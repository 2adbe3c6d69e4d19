import type { ScriptCommand, Word } from "./script-commands.ts";

/** One of pyxis' options in the text of a script. */
export interface ScriptOption {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}

/**
 * Pyxis' options after `srun`, and in variables and arrays. One without a value is left out if it may never be used, as in
 * `if [ -n "$IMAGE" ]`.
 */
export function findContainerOptions(commands: readonly ScriptCommand[]): readonly ScriptOption[] {
  return commands.flatMap(({ words, isAssignment, isConditional }) =>
    (isAssignment ? words : wordsOfSrun(words)).flatMap(({ text, line }, nth, all) => {
      const [, name, attached] = /^--(container-[a-z-]+)(?:=(.*))?$/s.exec(text) ?? [];
      if (name === undefined) return [];
      if (!/-(?:image|mounts|workdir|env)$/.test(name)) return { name, value: "", line };
      const value = attached ?? all[nth + 1]?.text ?? "";
      return value === "" && isConditional ? [] : { name, value, line };
    }),
  );
}

/** The words between `srun` and the first one that can only be a part of its command. */
function wordsOfSrun(words: readonly Word[]): readonly Word[] {
  const start = words.findIndex(({ text }) => text === "srun");
  if (start < 0 || words[0]?.text === "echo") return [];
  const rest = words.slice(start + 1);
  const end = rest.findIndex(
    ({ text }, nth) => /^[\w./]/.test(text) && !/^-[^=]+$/.test(rest[nth - 1]?.text ?? ""),
  );
  return end < 0 ? rest : rest.slice(0, end);
}
