// Locks never reach sftp-server, so names stand for what programs do with a file.

/** As filelock's users, flock(1)'s and uv name them. */
export const LOCK_FILE = /(?:^|[/._-])(?:lock|lck|lockfile)$/i;
/**
 * Package managers' lists of versions, such as `uv.lock` and `requirements-dev.lock`. No open tells them from a lock file with a pid,
 * so the names are exact: `conda-install.lock` and `prepare.py.lock` may be locks.
 */
export const VERSION_LIST = new RegExp(
  `(?:^|/)(?:${[
    "uv|poetry|pdm|pixi|pipfile|requirements(?:[._-][^/]*)?|spack|dvc|renv|conan|cargo|yarn|bun|deno|composer",
    "gemfile|podfile|pubspec|mix|gopkg|gradle|flake|chart|buf|mise|devbox|module\\.bazel|stack\\.yaml",
  ].join("|")})\\.lock(?:file)?$`,
  "i",
);
/** SQLite has these open beside a database: the first during each write, the others in WAL mode (sqlite.org/tempfiles.html). */
export const JOURNAL = /-(?:journal|wal|shm)$/;
/** Each reader of an LMDB database writes into a map of this file. */
export const READER_TABLE = /(?:^|\/)lock\.mdb$/;
/** Such as `train.log.1`, `slurm-1.out`, `log.txt` and all of `logs/`. */
export const LOG_FILE = /(?:^|[/._-])logs?(?:[/._-]|$)|\.(?:out|err)$/i;
