import { expect, it } from "vitest";
import { launchPart } from "./launch.ts";
import { findNodeVariable } from "./node-variables.ts";
import { launchInput } from "./testing/launch-scenario.ts";

it("knows each of gpumesh's variables that a job's own variable can refer to, and no other", () => {
  const launch = (environment: readonly { name: string; value: string }[]) => {
    const toolkit = { kind: "customToolkit", commandLine: "true" } as const;
    const launched = launchPart(launchInput({ toolkit, spec: { environment, setup: "true" } }));
    if (launched.kind === "refused") throw new Error(launched.reason);
    return launched.environment;
  };
  const names = Object.keys(launch([])).filter((name) => /^(?:GPUMESH_|AZ_BATCH)/.test(name));
  const copies = launch(names.map((name) => ({ name: `OF_${name}`, value: `$${name}` })));
  expect(names.filter((name) => findNodeVariable(name, []) !== "never")).toEqual(
    names.filter((name) => copies[`OF_${name}`] !== `$${name}`),
  );
});
