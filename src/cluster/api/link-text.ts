import { targetOf } from './link-target.ts';

/** The start of a percent escape, also of one that was encoded again. */
const ESCAPE = '%(?:25)*';
/** What may come before a link's name: no letter, except as the end of an escape. */
const BEFORE = String.raw`^|[^\w-]|${ESCAPE}[\da-f]{2}|\\u[\da-f]{4}|\\[nrt]`;
const NAME = String.raw`[cg](?:=|${ESCAPE}3d|\\u003d|&#(?:61|x3d);)`;
/** A link that has lost its last characters can still be guessed. */
const SECRET = String.raw`(?:[\w-]|${ESCAPE}(?:2d|5f)){16,}`;
const LINK = `(${BEFORE})(${NAME})${SECRET}`;

/** Replaces the secret of each member's and guest's link in a text, also in URLs and JSON that have escaped it. */
export function redactLinks(text: string): string {
  if (typeof text !== 'string')
    throw new TypeError('redactLinks: expected a string, such as JSON.stringify(report)');
  return text.replace(new RegExp(LINK, 'gi'), '$1$2redacted');
}

/** What remains of a page's fragment without its links, such as a route. It is empty, or starts with `#`. */
export function withoutLinks(fragment: string): string {
  // A sentence may have gone on behind the link.
  const pattern = new RegExp(String.raw`${LINK}(&(?:amp;)?|[^\w#/]*$)?`, 'gi');
  const rest = fragment.replace(pattern, (whole, before: string, _name, after?: string) => {
    if (targetOf(`#${whole}`) === null) return whole;
    return after?.startsWith('&') === true ? before : '';
  });
  const text = rest.replace(/^#+/, '');
  return text === '' || targetOf(`#${text}`) !== null ? '' : `#${text}`;
}
