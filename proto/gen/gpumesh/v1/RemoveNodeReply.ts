// Original file: proto/gpumesh/v1/membership.proto


export interface RemoveNodeReply {
  /**
   * No daemon accepts anything of the node any more.
   */
  'done'?: (boolean);
  /**
   * The reason why the removal waits, in one line; empty once it is done.
   */
  'doing'?: (string);
  /**
   * The node's disk holds a copy of the mesh's state, and with it the key of its authority.
   */
  'holdsKey'?: (boolean);
  /**
   * In the first reply: the artifacts whose last copy goes with the node, 20 at most.
   */
  'lost'?: (string)[];
  /**
   * The pool that has ordered the node's machine; absent if a user has joined it.
   */
  'pool'?: (string);
  '_pool'?: "pool";
}

export interface RemoveNodeReply__Output {
  /**
   * No daemon accepts anything of the node any more.
   */
  'done': (boolean);
  /**
   * The reason why the removal waits, in one line; empty once it is done.
   */
  'doing': (string);
  /**
   * The node's disk holds a copy of the mesh's state, and with it the key of its authority.
   */
  'holdsKey': (boolean);
  /**
   * In the first reply: the artifacts whose last copy goes with the node, 20 at most.
   */
  'lost': (string)[];
  /**
   * The pool that has ordered the node's machine; absent if a user has joined it.
   */
  'pool'?: (string);
  '_pool'?: "pool";
}
