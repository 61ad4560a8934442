/** The parts of a request's target, still encoded. */
export interface Target {
  /** The host, if the target is an absolute URL (RFC 9112, section 3.2.2). Null for the usual plain path. */
  readonly host: string | null;
  readonly path: string;
  /** The query string including its `?`, or an empty string. */
  readonly query: string;
}

/** Splits a request target. Unlike `new URL`, it keeps dot segments and backslashes for the caller to reject. */
export function parseTarget(target = ''): Target {
  const [, host = null, path = '', query = ''] = /^(?:https?:\/\/([^/?]*))?([^?]*)(.*)$/is.exec(target) ?? [];
  return { host, path: path === '' ? '/' : path, query };
}
