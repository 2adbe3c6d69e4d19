// Original file: proto/gpumesh/v1/events.proto

import type { Event as _gpumesh_v1_Event, Event__Output as _gpumesh_v1_Event__Output } from '../../gpumesh/v1/Event.ts';

export interface ListEventsReply {
  /**
   * Oldest first.
   */
  'events'?: (_gpumesh_v1_Event)[];
  /**
   * The id of the newest event of the mesh, whatever was asked for. If the reply has the oldest 1000, that of its last.
   */
  'newest'?: (string);
}

export interface ListEventsReply__Output {
  /**
   * Oldest first.
   */
  'events': (_gpumesh_v1_Event__Output)[];
  /**
   * The id of the newest event of the mesh, whatever was asked for. If the reply has the oldest 1000, that of its last.
   */
  'newest': (string);
}
