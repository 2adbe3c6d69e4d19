import { expect, it } from "vitest";
import { formatJobFile } from "../model/job/to-job-file.ts";
import { parseJobFile } from "./parse-job-file.ts";
import { toJobSpec } from "./to-job-spec.ts";

function parse(text: string) {
  const parsed = parseJobFile(text);
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return toJobSpec(parsed.job);
}

it.each([
  "{command: 'echo \"a: b\" # c', gpus: 0.5, time: 90m, priority: 3, environmentVariables: {V: '3.10'}}",
  "{command: torchrun train.py --lr 1, nodes: 2, gpu: 'A100:4', checkpoint: out, shared: true, onHang: restart}",
  "{command: ls, launcher: ray, resources: {memory: 1GiB, cpus: 2}, nodeLabels: {zone: a}, maxRetries: 1, retryOnExitCodes: [3]}",
  "{command: ls, containerSettings: {imageSourceRegistry: {image: a}, shmSize: 1gb}, outputDirectories: [{id: A, pathPrefix: /o}]}",
  "{nodes: 2, tensorFlowSettings: {pythonScriptFilePath: a.py, workerCount: 2, parameterServerCount: 1}}",
  "{pyTorchSettings: {pythonScriptFilePath: a.py}}",
  "{cntkSettings: {configFilePath: a.cntk}}",
])("the job file that the dashboard shows gives the same job as %s", (text) => {
  expect(parse(formatJobFile(parse(text)))).toEqual(parse(text));
});
