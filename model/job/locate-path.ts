const LEADS_UP = /(?:^|\/)\.\.(?:\/|$)/;
const ON_VOLUME = /^\$\{?(?:GPUMESH|AZ_BATCHAI)_(?:JOB_)?MOUNT_ROOT\}?\/./;
const IN_OWN_FOLDER = /^\$\{?(?:GPUMESH_JOB_TEMP|AZ_BATCHAI_JOB_TEMP(?:_DIR)?)\}?(?:\/|$)/;

/** Where a path of a job file leads, as far as its text tells. */
export function locatePath(path: string): "workingDirectory" | "ownFolder" | "volume" | "elsewhere" {
  if (LEADS_UP.test(path)) return "elsewhere";
  if (ON_VOLUME.test(path)) return "volume";
  if (IN_OWN_FOLDER.test(path)) return "ownFolder";
  return /^[/$~]/.test(path) ? "elsewhere" : "workingDirectory";
}

/** A file system would take `s3://bucket/run` for a path below a folder named `s3:`. */
export function isUrl(path: string): boolean {
  return /^\s*[a-z][a-z\d+.-]*:\/\//i.test(path);
}
