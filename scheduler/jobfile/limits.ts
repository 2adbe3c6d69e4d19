/** The limits of one job file. `docs/job-file.md` also states these numbers. */
export const jobFileBytesMax = 1_048_576;
/** Levels of nested lists and maps; a Batch AI job needs 7. */
export const jobFileDepthMax = 32;
/** Punctuation and scalars of the document. This limits the time for reading any text of `jobFileBytesMax`. */
export const jobFileTokensMax = 100_000;
/** Values of a document with all YAML aliases written out. In a long text or name, each 10 characters count as one value. */
export const jobFileValuesMax = 1_000_000;
/** Faults reported at once; the others are only counted. */
export const faultsMax = 100;

export const nodeCountMax = 10_000;
/** Ranks of one job. */
export const processCountMax = 100_000;
export const gpusPerNodeMax = 1_024;
/** The largest number of GPUs on one node that `totalGpus` considers. */
export const gpusOfOneNodeMax = 16;
/** Alternatives beside the preferred one; `totalGpus` never makes more. */
export const alternativesMax = 15;
export const slotsPerNodeMax = 4_096;
/** The highest process number of any Linux kernel. */
export const processesMax = 4_194_304;
/** A thousand TiB, which no machine has. */
export const shmBytesMax = 1_000 * 1_024 ** 4;
export const retriesMax = 100;
/** The highest exit code of a process. */
export const exitCodeMax = 255;
export const nameLengthMax = 64;
/** Linux's PATH_MAX without its terminator. */
export const pathLengthMax = 4_095;
/**
 * In UTF-16 units, which have at most three bytes each: below Linux's limit of 131,072 bytes for one argument or
 * environment string.
 */
export const textLengthMax = 32_768;
export const listEntriesMax = 1_000;
/** Batch AI's longest and default run time. */
export const wallClockSecondsMax = 7 * 24 * 3_600;
/** The longest time limit of a native job. */
export const timeLimitSecondsMax = 3_650 * 24 * 3_600;
