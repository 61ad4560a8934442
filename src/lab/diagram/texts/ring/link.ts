import type { FaultRule } from '../../../model/api.ts';
import type { LinkFaultState } from '../../../../instruments/proxy/rules.ts';

const STATES: Readonly<Record<LinkFaultState, string>> = {
  open: 'is healthy',
  cut: 'is cut',
  holding: 'is holding messages',
  lossy: 'is dropping messages',
  slow: 'is slow',
  shuffled: 'is reordering or duplicating messages',
};

/** The caption of a link. */
export const paths = { direct: 'WebRTC', turn: 'TURN', server: 'server', local: 'local' } as const;

const WAYS = {
  turn: 'through a TURN server',
  server: 'through the signaling server',
  local: 'within one browser',
} as const;

/** Adds the network path to a link description returned by `linkText()`. */
export function withPath(link: string, path: keyof typeof WAYS): string {
  return `${link}. It runs ${WAYS[path]}`;
}

/**
 * Describes both directions of a link in one sentence. `_rules` is unused here, but older translations of this function
 * still need it.
 */
export function linkText(
  _rules: readonly FaultRule[],
  one: string,
  other: string,
  there: LinkFaultState,
  back: LinkFaultState,
): string {
  if (there === back) return `The link between ${one} and ${other} ${STATES[there]}`;
  return `The link from ${one} to ${other} ${STATES[there]}, and the reverse direction ${STATES[back]}`;
}
