import { expect, it } from "vitest";
import { launchInput, type Scenario } from "../../../launch/testing/launch-scenario.ts";
import { deriveEndpointUrl } from "./endpoint-url.ts";

const hub = { endpoint: "https://hub.example", commit: "c".repeat(40), key: "key", files: 1, bytes: 1 };

function derive(
  partIndex: number,
  scenario: Partial<Scenario> = {},
  from = "hf://org/model",
): string | undefined {
  const toolkit = { kind: "customToolkit", commandLine: "true" } as const;
  return deriveEndpointUrl(
    launchInput(
      { toolkit, nodes: 2, spec: { data: [{ name: "model", from, hub }] }, ...scenario },
      partIndex,
    ),
  );
}

it("the machines of a gang have one URL, and parts on one machine each have their own", () => {
  const oneMachine = { parts: [{ hostname: "same" }, { hostname: "same" }] };

  expect(derive(0)).toMatch(/^http:\/\/127(?:\.\d+){3}:\d+\/[0-9a-f]{32}$/);
  expect(derive(1)).toBe(derive(0));
  expect(URL.parse(derive(1, oneMachine) ?? "")?.host).not.toBe(URL.parse(derive(0, oneMachine) ?? "")?.host);
});

it("another attempt has another URL", () => {
  expect(derive(0, { attempt: { launch: { rendezvousPort: 29_500, token: "other" } } })).not.toBe(derive(0));
});

it("a job with only a data set of the hub has one too, and a job without the hub has none", () => {
  expect(derive(0, {}, "hf://datasets/org/rows")).toBe(derive(0));
  expect(derive(0, { spec: {} })).toBeUndefined();
});
