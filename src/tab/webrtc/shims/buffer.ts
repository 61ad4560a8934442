/**
 * A no-op replacement for the `Buffer` in which simple-peer wraps binary messages. `Connection` ignores those messages.
 */
export const Buffer = { from: (data: ArrayBuffer): ArrayBuffer => data };
