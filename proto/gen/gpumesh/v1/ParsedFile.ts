// Original file: proto/gpumesh/v1/submit.proto


export interface ParsedFile {
  /**
   * The text to submit: the file without the `workdir` below.
   */
  'file'?: (string);
  /**
   * The file's `workdir`, if it names a folder of the caller's machine, such as `.` or `~/project`. Upload it as `code`.
   */
  'workdir'?: (string);
  /**
   * The job, or the sweep's job, as a JSON object with the short names of its properties. `{}` if the text has none.
   */
  'jobJson'?: (string);
  '_workdir'?: "workdir";
}

export interface ParsedFile__Output {
  /**
   * The text to submit: the file without the `workdir` below.
   */
  'file': (string);
  /**
   * The file's `workdir`, if it names a folder of the caller's machine, such as `.` or `~/project`. Upload it as `code`.
   */
  'workdir'?: (string);
  /**
   * The job, or the sweep's job, as a JSON object with the short names of its properties. `{}` if the text has none.
   */
  'jobJson': (string);
  '_workdir'?: "workdir";
}
