/** simple-peer wraps binary messages in a `Buffer`. `Connection` drops them, so they need no conversion. */
export const Buffer = { from: (data: ArrayBuffer): ArrayBuffer => data };
