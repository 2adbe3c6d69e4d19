import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

it("keeps a process alive that has nothing else to do than to wait for an answer", () => {
  const script = `
    import { FileChild } from ${JSON.stringify(import.meta.resolve("./file-child.ts"))};
    new FileChild("/", 60_000, () => {})
      .run({ method: "look", words: ["/"] })
      .then(() => console.log("answered"));`;
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", script]);
  expect(String(output)).toBe("answered\n");
});
