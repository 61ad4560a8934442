import { parseFragment, type Fragment } from '../../../tab/index.ts';

/** The URL fragment parameter that holds a class's secret. */
export const CLASS = 'class';

/** Returns null if the fragment is not a class link. */
export function classLinkIn(hash: string): Fragment | null {
  const fragment = parseFragment(hash, CLASS);
  return fragment.kind === 'secret' || fragment.kind === 'invalid' ? fragment : null;
}

export function classFragment(secret: string): string {
  return `#${CLASS}=${secret}`;
}
