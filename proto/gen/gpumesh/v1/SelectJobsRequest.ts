// Original file: proto/gpumesh/v1/job-search.proto


export interface SelectJobsRequest {
  /**
   * Each is a number such as `12` or `12_7`, a range such as `20-25` or `12_0-9`, the name of a job or sweep of the caller, or
   * a pattern such as `exp-*`. The call fails if one of them means no job; a plain number is not checked. Without words,
   * the filters alone select. `12+gen` gives the number of a component, but that of its job for `wait`.
   */
  'words'?: (string)[];
  /**
   * Only jobs in these states. This filter and the next go only with patterns and ranges of job numbers.
   */
  'states'?: (string)[];
  /**
   * A name, `me` or `all`. Default: `me`, but `all` for a range with the purpose `read`, `logs` or `wait`.
   */
  'user'?: (string);
  /**
   * What the caller will do: `read` (the default), `logs`, `wait`, `change` (cancel, hold, release or update), `requeue` or `remove`.
   * `change` leaves out ended jobs, and `remove` the others. For these two, `logs` and `wait`, a sweep stands for its trials.
   */
  'purpose'?: (string);
  '_user'?: "user";
}

export interface SelectJobsRequest__Output {
  /**
   * Each is a number such as `12` or `12_7`, a range such as `20-25` or `12_0-9`, the name of a job or sweep of the caller, or
   * a pattern such as `exp-*`. The call fails if one of them means no job; a plain number is not checked. Without words,
   * the filters alone select. `12+gen` gives the number of a component, but that of its job for `wait`.
   */
  'words': (string)[];
  /**
   * Only jobs in these states. This filter and the next go only with patterns and ranges of job numbers.
   */
  'states': (string)[];
  /**
   * A name, `me` or `all`. Default: `me`, but `all` for a range with the purpose `read`, `logs` or `wait`.
   */
  'user'?: (string);
  /**
   * What the caller will do: `read` (the default), `logs`, `wait`, `change` (cancel, hold, release or update), `requeue` or `remove`.
   * `change` leaves out ended jobs, and `remove` the others. For these two, `logs` and `wait`, a sweep stands for its trials.
   */
  'purpose': (string);
  '_user'?: "user";
}
