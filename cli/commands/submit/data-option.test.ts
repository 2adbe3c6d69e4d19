import { expect, it } from "vitest";
import { findProjectData, parseData } from "./data-option.ts";

it("tells folders from stored data sets, and gives each folder a variable of its own", () => {
  expect(parseData(["./a", "a:in/a", "b//c/", "./图片", "./文本"])).toEqual([
    { name: "a_0", path: "a", upload: true },
    { name: "a", path: "in/a" },
    { name: "b_c", path: "b/c", upload: true },
    { name: "__", path: "图片", upload: true },
    { name: "___4", path: "文本", upload: true },
  ]);
});

it.each([".", "./", "../x", "a/../..", "/data", "a:../x"])("refuses %s", (word) => {
  expect(() => findProjectData(parseData([word]))).toThrow("not a relative path below the working directory");
});
