/** The parts of a request's target, still encoded. */
export interface Target {
  /** Null: the target is a path, as usual. Otherwise it is a whole URL (RFC 9112, section 3.2.2). */
  readonly host: string | null;
  readonly path: string;
  /** It is empty, or starts with `?`. */
  readonly query: string;
}

/** Unlike `new URL`, it keeps dot segments and backslashes, so that the caller can reject them. */
export function parseTarget(target = ''): Target {
  const [, host = null, path = '', query = ''] = /^(?:https?:\/\/([^/?]*))?([^?]*)(.*)$/is.exec(target) ?? [];
  return { host, path: path === '' ? '/' : path, query };
}
