import { expect, it } from "vitest";
import { horovodCheck } from "./horovod.ts";
import { saidByLine } from "./tool.fixture.ts";

const line = `${horovodCheck("python3")}
echo trains`;

it.each([
  ["with MPI", { HOROVOD_HAS_MPI: "yes" }, "trains"],
  ["that does not load", {}, "trains"],
  [
    "with a rendezvous of the user's",
    { HOROVOD_HAS_MPI: "no", HOROVOD_GLOO_RENDEZVOUS_ADDR: "n1" },
    "trains",
  ],
  [
    "without MPI",
    { HOROVOD_HAS_MPI: "no" },
    expect.stringMatching(/^This Horovod was built without MPI.* HOROVOD_WITH_MPI=1 pip install /) as string,
  ],
])("checks whether the ranks would form a group, for a Horovod %s", (_, environment, said) => {
  expect(saidByLine(line, environment)).toEqual(said);
});

it("is not misled by a module in the working directory", () => {
  const project = `cd "$(mktemp -d)" || exit; trap 'rm horovod.py; rmdir "$PWD"' EXIT; : >horovod.py`;
  expect(saidByLine(`${project}\n${line}`, { HOROVOD_HAS_MPI: "no" })).toContain("built without MPI");
});
