/** The limits of one job file. */
export const JOB_FILE_BYTES_MAX = 1_048_576;
/** Levels of nested lists and maps; a Batch AI job needs 7. */
export const JOB_FILE_DEPTH_MAX = 32;
/** Punctuation and scalars of the document. This limits the time for reading any text of `JOB_FILE_BYTES_MAX`. */
export const JOB_FILE_TOKENS_MAX = 100_000;
/** Values of a document with all YAML aliases written out. In a long text or name, each 10 characters count as one value. */
export const JOB_FILE_VALUES_MAX = 1_000_000;
/** Faults reported at once; the others are only counted. */
export const FAULTS_MAX = 100;

export const NODE_COUNT_MAX = 10_000;
/** Ranks of one job. */
export const PROCESS_COUNT_MAX = 100_000;
export const GPUS_PER_NODE_MAX = 1_024;
/** The largest number of GPUs on one node that `totalGpus` considers. */
export const GPUS_OF_ONE_NODE_MAX = 16;
/** Alternatives beside the preferred one; `totalGpus` never makes more. */
export const ALTERNATIVES_MAX = 15;
export const SLOTS_PER_NODE_MAX = 4_096;
/** The highest process number of any Linux kernel. */
export const PROCESSES_MAX = 4_194_304;
/** A thousand TiB, which no machine has. */
export const SHM_BYTES_MAX = 1_000 * 1_024 ** 4;
export const RETRIES_MAX = 100;
/** The highest exit code of a process. */
export const EXIT_CODE_MAX = 255;
export const NAME_LENGTH_MAX = 64;
/** Linux's PATH_MAX without its terminator. */
export const PATH_LENGTH_MAX = 4_095;
/**
 * In UTF-16 units, which have at most three bytes each: below Linux's limit of 131,072 bytes for one argument or
 * environment string.
 */
export const TEXT_LENGTH_MAX = 32_768;
export const LIST_ENTRIES_MAX = 1_000;
/** Batch AI's longest and default run time. */
export const WALL_CLOCK_SECONDS_MAX = 7 * 24 * 3_600;
/** The longest time limit of a native job. */
export const TIME_LIMIT_SECONDS_MAX = 3_650 * 24 * 3_600;
