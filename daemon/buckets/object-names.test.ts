import { expect, it } from "vitest";
import { nameObject } from "./object-names.ts";

it.each(["\u001B[31mred", "a\u0001/b", "a\f"])("a listing cannot hold %j, so its digest names it", (path) => {
  expect(nameObject({ kind: "file", path }, "copy")).toMatch(/^\.gpumesh-export\/[\da-f]{64}$/);
});

it.each(["run\r.txt", "a\tb", "a\nb"])("%j keeps its name", (path) => {
  expect(nameObject({ kind: "file", path }, "copy")).toBe(path);
});
