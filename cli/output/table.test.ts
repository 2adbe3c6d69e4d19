import { describe, expect, it } from "vitest";
import { cutLines, facts, fitted, table } from "./table.ts";

describe("a table", () => {
  it("has columns as wide as their widest cell, and nothing at the ends of lines", () => {
    expect(
      table(
        ["ID", "NAME", "STATE"],
        [
          ["7", "train", "running"],
          ["12", "a-long-name", "queued"],
        ],
      ),
    ).toBe("ID  NAME         STATE\n7   train        running\n12  a-long-name  queued\n");
  });

  it("folds long text in its last column", () => {
    const rows = [
      ["gpu-1", "neither the leader nor half of the witnesses have heard it for 8.6 s"],
      ["gpu-12", ""],
    ];
    expect(table(["NODE", "REASON"], rows, 40)).toBe(
      "NODE    REASON\n" +
        "gpu-1   neither the leader nor half of\n" +
        "        the witnesses have heard it for\n" +
        "        8.6 s\n" +
        "gpu-12  -\n",
    );
  });

  it("leaves out columns on a narrow terminal", () => {
    const rows = [
      ["NAME", "VERSION", "REASON"],
      ["a", "0.1.0", "silent"],
    ];
    expect(fitted(rows, ["VERSION"], 119)).toEqual([
      ["NAME", "REASON"],
      ["a", "silent"],
    ]);
    expect(fitted(rows, ["VERSION"], 120)).toBe(rows);
  });

  it("takes as many rows as a mesh has jobs", () => {
    const rows = Array.from({ length: 100_000 }, (_, id) => [String(id), "queued"]);
    const lines = table(["ID", "STATE"], rows).split("\n");
    expect([lines.length, lines.at(-2)]).toEqual([100_002, "99999  queued"]);
  });

  it("aligns characters that are two columns wide, or have no width", () => {
    const rows = [
      ["数据=真", "7"],
      ["lr=e\u0301", "8"],
    ];
    expect(table(["PARAMETERS", "JOB"], rows)).toBe("PARAMETERS  JOB\n数据=真     7\nlr=e\u0301        8\n");
  });

  it("shows that a cell is empty", () => {
    expect(table(["A", "B"], [["", "x"]])).toBe("A  B\n-  x\n");
  });

  it("consists of its titles when there are no rows", () => {
    expect(table(["A", "B"], [])).toBe("A  B\n");
  });

  it("cannot be broken by the text in its cells", () => {
    expect(table(["NAME"], [["\x1b[31mred\n{{x}}"]])).toBe("NAME\n\\x1b[31mred\\x0a{{x}}\n");
  });

  it("of facts has one fact on each line", () => {
    expect(
      facts([
        ["mesh", "m1"],
        ["leader", "a (term 3)"],
      ]),
    ).toBe("mesh    m1\nleader  a (term 3)\n");
  });
});

it.each([
  ["数据数据", "数据…"],
  ["データ。", "デー…"],
  ["a🙂🙂🙂", "a🙂🙂…"],
  ["ｱｲｳｴｵｶ", "ｱｲｳｴｵｶ"],
  ["abcde\u0301fg", "abcde\u0301…"],
])("%s is cut to six columns as %s", (text, cut) => {
  expect(cutLines(text, 6)).toBe(cut);
});

it("folds wide characters by their columns", () => {
  const word = "数据".repeat(4);
  expect(facts([["a", `${word} ${word}`]], 30)).toBe(`a  ${word}\n   ${word}\n`);
});
