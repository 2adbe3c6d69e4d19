import type { CommandEnd } from "../../runtime/run-command.ts";

/** This machine has no NVIDIA GPU to offer. That is a fault only if somebody expects a GPU. */
export interface NoGpus {
  readonly kind: "none";
  /** Whether this machine has nvidia-smi. */
  readonly isInstalled: boolean;
  readonly reason: string;
  readonly nextStep: string;
}

/** nvidia-smi gave no usable answer. `exitCode` is null if the command did not end by itself. */
export interface Failure {
  readonly kind: "failed";
  readonly exitCode: number | null;
  readonly reason: string;
  readonly nextStep: string;
}

/**
 * Explains why a command gave no usable output. `problem` is what the parser found instead. It is null if the output was
 * in order and said that there is nothing.
 */
export function whyNothing(end: CommandEnd, problem: string | null): NoGpus | Failure {
  switch (end.kind) {
    case "absent":
      return {
        kind: "none",
        isInstalled: false,
        reason: "nvidia-smi is not on PATH, so this machine has no NVIDIA driver",
        nextStep: "install the driver if it has GPUs",
      };
    case "failed":
      return {
        kind: "failed",
        exitCode: null,
        reason: `nvidia-smi gave no answer: ${end.reason}`,
        nextStep:
          "look for Xid messages in the kernel log (dmesg) and for processes in state D; reboot the node if this persists",
      };
    case "exited": {
      const { exitCode } = end;
      if (exitCode === 6 || (isComplete(exitCode) && problem === null)) return NO_DEVICES;
      if (isComplete(exitCode)) return { kind: "failed", exitCode, reason: problem ?? "", nextStep: BY_HAND };
      const said = `${end.stdout}\n${end.stderr}`;
      const { what, nextStep } = meaningOf(exitCode, said);
      return {
        kind: "failed",
        exitCode,
        reason: `nvidia-smi exited ${exitCode}, ${what}: ${firstLineOf(said)}`,
        nextStep,
      };
    }
  }
}

/** Whether the output is complete. Exit code 14 only warns about a corrupt infoROM. */
export function isComplete(exitCode: number): boolean {
  return exitCode === 0 || exitCode === 14;
}

/** The warning in the exit code of a command whose output could still be read; null if the code is 0. */
export function warningOf(end: CommandEnd): string | null {
  if (end.kind !== "exited" || end.exitCode === 0) return null;
  const { what, nextStep } = meaningOf(end.exitCode, end.stderr);
  return `nvidia-smi exited ${end.exitCode}, ${what}: ${nextStep}`;
}

const BY_HAND = "run nvidia-smi by hand and look for Xid messages in the kernel log";

const NO_DEVICES: NoGpus = {
  kind: "none",
  isInstalled: true,
  reason: "nvidia-smi found no devices",
  nextStep: "if the machine has GPUs, compare with lspci -d 10de: and look for Xid 79 in the kernel log",
};

interface Meaning {
  readonly what: string;
  readonly nextStep: string;
}

function meaningOf(exitCode: number, said: string): Meaning {
  const known = EXIT_CODE_MEANINGS.get(exitCode);
  if (known !== undefined) return known;
  if (said.includes("Failed to initialize NVML: Unknown Error")) {
    return {
      what: "this container has lost its GPU devices, usually because of systemctl daemon-reload",
      nextStep: "recreate the container",
    };
  }
  return { what: "an unknown error", nextStep: BY_HAND };
}

/** The exit codes are values of nvmlReturn_t. Source: the section RETURN VALUE in the manual page of nvidia-smi. */
const EXIT_CODE_MEANINGS: ReadonlyMap<number, Meaning> = new Map([
  [2, { what: "an argument is unknown to this driver", nextStep: "install driver 384 or newer" }],
  [
    3,
    {
      what: "the query is not supported on this device",
      nextStep: "check that the GPU is a supported model",
    },
  ],
  [
    4,
    { what: "no permission", nextStep: "run the daemon as root or give it /dev/nvidia* and /dev/nvidiactl" },
  ],
  [8, { what: "a power cable is not attached", nextStep: "attach the GPU's external power cables" }],
  [
    9,
    {
      what: "the NVIDIA driver is not loaded",
      nextStep: "install the driver or run modprobe nvidia, then reboot",
    },
  ],
  [
    10,
    {
      what: "a query timed out in the driver",
      nextStep: "look for Xid messages in the kernel log; reboot the node",
    },
  ],
  [11, { what: "the kernel found an interrupt issue with a GPU", nextStep: "see the kernel log (dmesg)" }],
  [
    12,
    {
      what: "the NVML library is missing",
      nextStep: "install the driver's libnvidia-ml.so.1 and run ldconfig",
    },
  ],
  [
    13,
    {
      what: "the NVML library is too old for nvidia-smi",
      nextStep: "install the library and nvidia-smi from the same driver release",
    },
  ],
  [14, { what: "the infoROM of a GPU is corrupt", nextStep: "plan to replace that GPU" }],
  [
    15,
    { what: "a GPU has fallen off the bus", nextStep: "reboot the node, and replace the GPU if it recurs" },
  ],
  [16, { what: "a GPU requires a reset", nextStep: "run gpumesh node reset-gpu NODE, or reboot the node" }],
  [
    17,
    {
      what: "the operating system or a cgroup blocks the GPU",
      nextStep: "check the device rules of the daemon's systemd unit",
    },
  ],
  [
    18,
    {
      what: "driver and library versions differ",
      nextStep: "reboot the node so that the upgraded driver is loaded",
    },
  ],
]);

function firstLineOf(text: string): string {
  const line = text.split("\n").find((candidate) => candidate.trim() !== "");
  return line === undefined ? "it wrote nothing" : line.trim().slice(0, 256);
}
