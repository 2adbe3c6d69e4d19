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
   * Its part of the penalty of its jobs, which the queue treats as if they had been submitted later. The parts of a
   * job's user, workspace and size add up, and the sum is damped to less than a week.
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
  /**
   * How much of `lag_seconds` is for what a user holds now. The rest is for recent use.
   */
  'heldLagSeconds'?: (number | string);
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
   * Its part of the penalty of its jobs, which the queue treats as if they had been submitted later. The parts of a
   * job's user, workspace and size add up, and the sum is damped to less than a week.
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
  /**
   * How much of `lag_seconds` is for what a user holds now. The rest is for recent use.
   */
  'heldLagSeconds': (number);
  'holder'?: "workspace"|"user";
  '_exactSlots'?: "exactSlots";
}
