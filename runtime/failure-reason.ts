const FAILED_STEP = /^gpumesh: (the step ".*" in line \d+ failed; .*)/;

/** Lines that follow the reason for a failure, and name none. */
const CLOSING_LINES = [
  FAILED_STEP,
  // apt 2.6 and dpkg 1.21
  /^E: (?:Unable to (?:acquire the dpkg|lock |fetch some|correct problems)|Sub-process|Couldn't find any package by)/,
  /^(?:[EW]: Some index files|N: |Errors were encountered while processing|Processing triggers)/,
  // dnf 4.14
  /^\(try to add '--/,
  // Docker's older and newer clients
  /^(?:See|Run) '.* --help'/,
  // systemd 252
  /^See ".*" and "journalctl/,
  // mount 2.38, mount.cifs, and GNU's programs
  /^ *(?:dmesg\(1\) may have|Refer to the mount\.|Try '.* --help')/,
  // GNU tar 1.34 and make 4.3
  /^tar(?: \(child\))?: (?:Error is not recoverable|Child returned status|Exiting with failure)/,
  /^make(?:\[\d+\])?: (?:\*\*\* \[.*\] Error \d+|Leaving directory)/,
  // git 2.39
  /^(?:fatal: Could not read from remote|Please make sure you have the correct access|and the repository exists)/,
];

/** apt, dpkg and dnf continue these lines on indented ones. */
const PARAGRAPH = /^(?:dpkg: |Error: *$|Errors were |The following packages have unmet ).*(?:\n +\S.*)+/gm;

/** The line of a failed command's output that most likely says why; undefined if it printed nothing. */
export function findFailureReason(output: string): string | undefined {
  const text = output.replaceAll(/\r\n?/g, "\n");
  const joined = text.replaceAll(PARAGRAPH, (paragraph) => paragraph.replaceAll(/\s+/g, " "));
  const lines = joined.split("\n").filter((line) => line.trim() !== "");
  const reason = lines.findLast((line) => !isClosingLine(line));
  return (reason ?? lines.at(-1))?.trim();
}

export function isClosingLine(line: string): boolean {
  return CLOSING_LINES.some((closing) => closing.test(line));
}

/** The last line of a job's command that a failed step has ended. */
export function describeFailedStep(step: string, line: string): string {
  return `gpumesh: the step "${step}" in line ${line} failed; to go on after it, end it with || true`;
}

/** The words of such a line for a reason; undefined for any other line. */
export function readFailedStep(line: string): string | undefined {
  return FAILED_STEP.exec(line)?.[1];
}
