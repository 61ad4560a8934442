import { parseFragment, type Fragment } from '../../../cluster/lab.ts';

/** The link of a class has its secret in the fragment, under this name. */
export const CLASS = 'class';

/** Null: the page's address is not that of a class. */
export function classLinkIn(hash: string): Fragment | null {
  const fragment = parseFragment(hash, CLASS);
  return fragment.kind === 'secret' || fragment.kind === 'invalid' ? fragment : null;
}

export function classFragment(secret: string): string {
  return `#${CLASS}=${secret}`;
}
