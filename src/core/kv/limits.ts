/** A sanity limit for decoding a possibly corrupt string. Clients may send far less. */
export const MAX_TEXT_BYTES = 4 * 1024 * 1024;
