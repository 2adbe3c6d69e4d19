// Original file: proto/gpumesh/v1/usage.proto


/**
 * The use of a pool by a workspace, or by a user in all workspaces.
 */
export interface Share {
  'pool'?: (string);
  'workspace'?: (string);
  'user'?: (string);
  'slots'?: (number);
  /**
   * The recent use. Each midnight (UTC), all earlier use is halved.
   */
  'gpuHours'?: (number | string);
  'slotHours'?: (number | string);
  /**
   * The queue treats its jobs as if they had been submitted this much later. For a job, the lags of its user and its
   * workspace add up.
   */
  'lagSeconds'?: (number | string);
  /**
   * In use now; half a GPU counts as 0.5.
   */
  'gpus'?: (number | string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number | string);
  'holder'?: "workspace"|"user";
  '_exactSlots'?: "exactSlots";
}

/**
 * The use of a pool by a workspace, or by a user in all workspaces.
 */
export interface Share__Output {
  'pool': (string);
  'workspace'?: (string);
  'user'?: (string);
  'slots': (number);
  /**
   * The recent use. Each midnight (UTC), all earlier use is halved.
   */
  'gpuHours': (number);
  'slotHours': (number);
  /**
   * The queue treats its jobs as if they had been submitted this much later. For a job, the lags of its user and its
   * workspace add up.
   */
  'lagSeconds': (number);
  /**
   * In use now; half a GPU counts as 0.5.
   */
  'gpus': (number);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  'holder'?: "workspace"|"user";
  '_exactSlots'?: "exactSlots";
}
