import { targetOf } from './link-target.ts';

/** The start of a percent escape, which may have been encoded more than once. */
const ESCAPE = '%(?:25)*';
/** Matches the context before `c=` or `g=`: the start of the string, a non-word character or an escape sequence. */
const BEFORE = String.raw`^|[^\w-]|${ESCAPE}[\da-f]{2}|\\u[\da-f]{4}|\\[nrt]`;
const NAME = String.raw`[cg](?:=|${ESCAPE}3d|\\u003d|&#(?:61|x3d);)`;
/** Matches a link's secret. Truncated secrets match too, because their missing characters could be guessed. */
const SECRET = String.raw`(?:[\w-]|${ESCAPE}(?:2d|5f)){16,}`;
const LINK = `(${BEFORE})(${NAME})${SECRET}`;

/**
 * Redacts the secret of every member link and guest link in a string, even if it is URL-encoded or JSON-escaped.
 *
 * It replaces the 16 or more letters, digits, hyphens or underscores after `c=` or `g=` with `redacted`. JSON stays
 * valid.
 */
export function redactLinks(text: string): string {
  if (typeof text !== 'string')
    throw new TypeError('redactLinks: expected a string, such as JSON.stringify(report)');
  return text.replace(new RegExp(LINK, 'gi'), '$1$2redacted');
}

/** Removes the links from a fragment, and keeps the rest, such as a route. The result is empty or starts with `#`. */
export function withoutLinks(fragment: string): string {
  // Also removes the punctuation that may follow a pasted link.
  const pattern = new RegExp(String.raw`${LINK}(&(?:amp;)?|[^\w#/]*$)?`, 'gi');
  const rest = fragment.replace(pattern, (whole, before: string, _name, after?: string) => {
    if (targetOf(`#${whole}`) === null) return whole;
    return after?.startsWith('&') === true ? before : '';
  });
  const text = rest.replace(/^#+/, '');
  return text === '' || targetOf(`#${text}`) !== null ? '' : `#${text}`;
}
