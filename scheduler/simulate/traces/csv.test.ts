import { expect, it } from "vitest";
import { readCluster } from "./cluster.ts";

it.each([
  ["capitals", "Name,GPU\na,2\nb,4\n"],
  ["a title", "Our machines, May\n\nname;gpu\na;2\nb;4\n"],
  ["a row of commas", "name,gpu\na,2\nb,4\n,\n"],
  ["a total", "name,gpu\na,2\nb,4\nTotal,6\n"],
  ["a repeated header and a comment", "name,gpu\na,2\n# more\nname,gpu\nb,4\n"],
  ["a line break in a value", 'name,gpu\r\n"a\r\nold",2\r\nb,4\r\n'],
])("reads a table with %s", (_, text) => {
  expect(readCluster(text)).toEqual([2, 4]);
});

it.each([
  ["name,gpu\na,2\nTotal,6\n", "looks like a total"],
  ["name;gpu\na;1.000\n", "could be a thousands separator"],
  ["gpu,GPU\n1,2\n", "two columns are named gpu"],
  ["memory,gpu\n1,024,8\n", "has 3 values, but the header has 2"],
])("does not guess at %j", (text, cause) => {
  expect(() => readCluster(text)).toThrow(cause);
});
