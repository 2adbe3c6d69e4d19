// Original file: proto/gpumesh/v1/content.proto


/**
 * The sender first gives the digest of each chunk, in order, and sends the chunks that the daemon asks for.
 */
export interface PutContentInput {
  /**
   * The SHA-256 of the next chunk.
   */
  'digest'?: (Buffer | Uint8Array | string);
  /**
   * The oldest chunk that was asked for and not sent yet; at most 1 MiB.
   */
  'data'?: (Buffer | Uint8Array | string);
  /**
   * All digests and chunks are sent.
   */
  'complete'?: (boolean);
  /**
   * Stands for several `digest` messages, so that a large upload fits a request over HTTPS: the SHA-256 of a chunk that
   * the caller has sent, and that consists of the digests of the next chunks.
   */
  'digestList'?: (Buffer | Uint8Array | string);
  'input'?: "digest"|"data"|"complete"|"digestList";
}

/**
 * The sender first gives the digest of each chunk, in order, and sends the chunks that the daemon asks for.
 */
export interface PutContentInput__Output {
  /**
   * The SHA-256 of the next chunk.
   */
  'digest'?: (Buffer);
  /**
   * The oldest chunk that was asked for and not sent yet; at most 1 MiB.
   */
  'data'?: (Buffer);
  /**
   * All digests and chunks are sent.
   */
  'complete'?: (boolean);
  /**
   * Stands for several `digest` messages, so that a large upload fits a request over HTTPS: the SHA-256 of a chunk that
   * the caller has sent, and that consists of the digests of the next chunks.
   */
  'digestList'?: (Buffer);
  'input'?: "digest"|"data"|"complete"|"digestList";
}
