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

it("names a source by its last name, and reads its path and options", () => {
  expect(
    parseData([
      "hf://org/Qwen-0.5B@refs/pr/1,include=*.json,include=a,b,exclude=x/*",
      "hf://datasets/org/wiki:data/wiki",
      "job://sft/out/best/:/model",
      "job://dpo/out/best",
      "job://12/out,name=base",
    ]),
  ).toEqual([
    { name: "Qwen_0_5B", from: "hf://org/Qwen-0.5B@refs/pr/1", include: ["*.json", "a,b"], exclude: ["x/*"] },
    { name: "wiki", from: "hf://datasets/org/wiki", path: "data/wiki" },
    { name: "best", from: "job://sft/out/best/", path: "/model" },
    { name: "best_3", from: "job://dpo/out/best" },
    { name: "base", from: "job://12/out" },
  ]);
  expect(() => parseData(["hf://org/m,includes=*"])).toThrow("unknown option includes=*");
});

it.each([".", "./", "../x", "a/../..", "/data", "a:../x"])("refuses %s", (word) => {
  expect(() => findProjectData(parseData([word]))).toThrow("not a relative path below the working directory");
});
