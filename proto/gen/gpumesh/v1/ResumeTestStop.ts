// Original file: proto/gpumesh/v1/resume-tests.proto

import type { Long } from '@grpc/proto-loader';

export interface ResumeTestStop {
  /**
   * How the processes ended: `exit` by themselves, `sigterm`, `sigkill`, `unknown` if a script or launcher has hidden their
   * exit code, or `lost` with a node.
   */
  'ending'?: (string);
  /**
   * The job has saved between the order to stop and its own exit.
   */
  'savedOnNotice'?: (boolean);
  /**
   * Roughly the time from the order to the end of that save; 0 without one.
   */
  'saveMs'?: (number | string | Long);
  /**
   * When the newest save was made; 0 if there is none.
   */
  'savedAtMs'?: (number | string | Long);
  /**
   * That save is declared, as in CheckpointStatus.
   */
  'declared'?: (boolean);
  /**
   * The size of its snapshot, without uploaded files and known logs; absent without a snapshot.
   */
  'savedBytes'?: (number | string | Long);
  /**
   * The run time after the attempt's last declared save.
   */
  'unsavedMs'?: (number | string | Long);
  '_savedBytes'?: "savedBytes";
}

export interface ResumeTestStop__Output {
  /**
   * How the processes ended: `exit` by themselves, `sigterm`, `sigkill`, `unknown` if a script or launcher has hidden their
   * exit code, or `lost` with a node.
   */
  'ending': (string);
  /**
   * The job has saved between the order to stop and its own exit.
   */
  'savedOnNotice': (boolean);
  /**
   * Roughly the time from the order to the end of that save; 0 without one.
   */
  'saveMs': (number);
  /**
   * When the newest save was made; 0 if there is none.
   */
  'savedAtMs': (number);
  /**
   * That save is declared, as in CheckpointStatus.
   */
  'declared': (boolean);
  /**
   * The size of its snapshot, without uploaded files and known logs; absent without a snapshot.
   */
  'savedBytes'?: (number);
  /**
   * The run time after the attempt's last declared save.
   */
  'unsavedMs': (number);
  '_savedBytes'?: "savedBytes";
}
