import { deflateSync } from 'node:zlib';
import { LINK_PREFIX } from '../../../../src/lab/counterexample/link.ts';

export function fragmentOf(data: unknown): string {
  return LINK_PREFIX + deflateSync(JSON.stringify(data)).toString('base64url');
}
