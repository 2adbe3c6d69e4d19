// Original file: proto/gpumesh/v1/jobs.proto


export interface JobArray {
  /**
   * E.g. 0-999.
   */
  'indexes'?: (string);
  'members'?: (number);
  /**
   * The most members that run at one time; 0 for no limit.
   */
  'atOnce'?: (number);
  'membersByState'?: ({[key: string]: number});
}

export interface JobArray__Output {
  /**
   * E.g. 0-999.
   */
  'indexes': (string);
  'members': (number);
  /**
   * The most members that run at one time; 0 for no limit.
   */
  'atOnce': (number);
  'membersByState': ({[key: string]: number});
}
