import { expect, it } from "vitest";
import { machineOf } from "./cluster-pool.ts";

it.each([
  ["Standard_NC4as_T4_v3", 1],
  ["Standard_NC16as_T4_v3", 1],
  ["Standard_NC64as_T4_v3", 4],
  ["STANDARD_NC24r", 4],
  ["Standard_NC12s_v3", 2],
  ["Standard_NV36ads_A10_v5", 1],
  ["Standard_D8s_v5", 0],
])("expects of %s no more GPUs than it has", (size, gpus) => {
  expect(machineOf(size, "azure").gpus).toBe(gpus);
});
