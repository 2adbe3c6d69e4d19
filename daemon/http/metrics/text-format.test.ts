import { expect, it } from "vitest";
import { exposition } from "./text-format.ts";

it("writes what users have typed so that Prometheus reads it as text", () => {
  const name = 'a"b\\c\nd } 1';
  const series = [
    { labels: { name, user: "é" }, value: 0.5 },
    { labels: { name: "" }, value: Infinity },
  ];
  expect(exposition([{ name: "gpumesh_x", type: "gauge", help: 'Half\\a "line"\n# TYPE', series }])).toBe(
    [
      '# HELP gpumesh_x Half\\\\a "line"\\n# TYPE',
      "# TYPE gpumesh_x gauge",
      'gpumesh_x{name="a\\"b\\\\c\\nd } 1",user="é"} 0.5',
      "gpumesh_x +Inf\n",
    ].join("\n"),
  );
});
