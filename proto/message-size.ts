/** The size limit of a message to a daemon, and between daemons. Larger data travels in chunks. */
export const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;
