import { expect, it } from "vitest";
import { launchInput } from "./testing/launch-scenario.ts";
import { launchPart } from "./launch.ts";

it("is a folder of its attempt on each node if the job names it and its output stays on the nodes", () => {
  const environment = [{ name: "STORE", value: "$AZ_BATCHAI_SHARED_JOB_TEMP/store" }];
  const toolkit = { kind: "customToolkit", commandLine: "true" } as const;
  const launch = launchPart(launchInput({ toolkit, nodes: 2, spec: { environment } }, 1));
  expect(launch).toMatchObject({ environment: { STORE: "/g/n2/7-3/shared/store" } });
});
