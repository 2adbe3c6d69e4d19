import { FRAMEWORK_LAUNCHERS, type PythonScript, type Toolkit } from "../model/job/toolkit.ts";
import type {
  NormalisedCaffe,
  NormalisedLaunch,
  NormalisedScript,
  NormalisedTensorFlow,
  NormalisedToolkits,
} from "./normalised-job.ts";

/** The job's one toolkit block as the scheduler knows it. */
export function toolkitOf(job: NormalisedToolkits): Toolkit {
  if (job.customToolkitSettings !== undefined) {
    return { kind: "customToolkit", commandLine: job.customToolkitSettings.commandLine };
  }
  if (job.customMpiSettings !== undefined) {
    const { commandLine, processCount } = job.customMpiSettings;
    return { kind: "customMpi", commandLine, processCount };
  }
  if (job.horovodSettings !== undefined) return scriptWithProcesses("horovod", job.horovodSettings);
  if (job.chainerSettings !== undefined) return scriptWithProcesses("chainer", job.chainerSettings);
  if (job.cntkSettings !== undefined) return programWithProcesses("cntk", job.cntkSettings);
  if (job.caffeSettings !== undefined) return programWithProcesses("caffe", job.caffeSettings);
  if (job.caffe2Settings !== undefined) return { kind: "caffe2", script: scriptOf(job.caffe2Settings) };
  if (job.tensorFlowSettings !== undefined) return tensorFlowOf(job.tensorFlowSettings);
  if (job.pyTorchSettings !== undefined) {
    const { processCount, communicationBackend } = job.pyTorchSettings;
    const script = scriptOf(job.pyTorchSettings);
    return { kind: "pyTorch", script, processCount, backend: communicationBackend };
  }
  if (job.launch !== undefined) return launcherOf(job.launch);
  throw new Error("A normalised job has one toolkit block");
}

function launcherOf(launch: NormalisedLaunch): Toolkit {
  for (const kind of FRAMEWORK_LAUNCHERS) {
    const block = launch[kind];
    if (block === undefined) continue;
    const { interpreter, script: path, arguments: words, processesPerNode = null } = block;
    return { kind, script: { interpreter, path, arguments: words }, processesPerNode };
  }
  if (launch.everyNode === undefined) throw new Error("A normalised launch block has one launcher");
  const { processesPerNode = null, ...line } = launch.everyNode;
  return { kind: "everyNode", ...line, processesPerNode };
}

function scriptWithProcesses(
  kind: "horovod" | "chainer",
  block: NormalisedScript & { readonly processCount: number },
): Toolkit {
  return { kind, script: scriptOf(block), processCount: block.processCount };
}

function programWithProcesses(kind: "cntk" | "caffe", block: NormalisedCaffe): Toolkit {
  const program =
    "configFilePath" in block
      ? { configFile: block.configFilePath, arguments: block.commandLineArgs }
      : scriptOf(block);
  return { kind, program, processCount: block.processCount };
}

function tensorFlowOf(block: NormalisedTensorFlow): Toolkit {
  return {
    kind: "tensorFlow",
    script: { interpreter: block.pythonInterpreterPath, path: block.pythonScriptFilePath },
    masterArguments: block.masterCommandLineArgs,
    workerArguments: block.workerCommandLineArgs,
    serverArguments: block.parameterServerCommandLineArgs,
    workerCount: block.workerCount,
    serverCount: block.parameterServerCount,
  };
}

function scriptOf(block: NormalisedScript): PythonScript {
  return {
    interpreter: block.pythonInterpreterPath,
    path: block.pythonScriptFilePath,
    arguments: block.commandLineArgs,
  };
}
