import { expect, it } from "vitest";
import type { Cli } from "../../../cli.ts";
import { requestFromOptions } from "./working-directory.ts";

it("takes relative data from the caller's folder, wherever the job starts", () => {
  const cli = { cwd: "/project" } as Cli;
  const flags = { workdir: ".", set: ["workingDirectory=/on/nodes"] };
  expect(requestFromOptions(cli, flags, "train")).toMatchObject({ workdir: "/on/nodes", upload: false });
  expect(requestFromOptions(cli, { ...flags, data: ["./sub"] }, "train")).toMatchObject({
    workdir: "/project",
    upload: undefined,
  });
});
