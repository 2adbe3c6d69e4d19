import fc from "fast-check";
import { expect, it } from "vitest";
import { appendArguments } from "./append-arguments.ts";
import { quoteWord } from "./shell.ts";

it.each([
  "python t.py --more",
  "cd src\npython t.py \\\n  --lr 1 --more\n\n",
  "python t.py --more # it's slow; very",
  "python t.py 2>&1 --more | tee log; echo done",
  "python t.py --more &> log",
  "cat list | A=1 ./train a#b --more && cp out /nfs",
  'python t.py "a;b" $(date | cut -c 1) $((1 + 2)) --more; code=$?; exit $code',
  "if true; then (python t.py --more); fi",
  "python - <<END --more\nprint(1)\nEND",
  "echo --more",
])("gives %j", (line) => {
  expect(appendArguments(line.replace(" --more", ""), "--more")).toBe(line);
});

it("never splits a quoted word", () => {
  const property = fc.property(fc.array(fc.string()), (words) => {
    const line = ["train", ...words.map(quoteWord)].join(" ");
    expect(appendArguments(`${line} | tee log`, "-r")).toBe(`${line} -r | tee log`);
  });
  fc.assert(property, { seed: 1 });
});
