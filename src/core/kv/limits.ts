/** Far more than a client may send. It only bounds what corrupt bytes can do. */
export const MAX_TEXT_BYTES = 4 * 1024 * 1024;
