import type { CodeProblem } from '../../model/pairing.ts';

/** What is wrong with another device's code, and what to do about it. */
export const PROBLEMS: Readonly<Record<CodeProblem, string>> = {
  damaged: 'This code is incomplete or contains a typo. Copy or scan it again.',
  foreign: 'This code belongs to another cluster. Both devices must open the same one.',
  own: 'This is this device’s own code. Enter the one that the other device shows.',
  ended:
    'This code has expired. Generate a new one on the other device. If that also fails, check the clocks on both devices.',
  stale:
    'This code is a reply to an earlier code or to another tab. Scan the code above with the other device again.',
  offline: 'This device has no network. Join the other device’s Wi-Fi or hotspot first.',
  unreachable:
    'The devices cannot reach each other. Connect both to a network that allows traffic between devices ' +
    '(many guest networks do not), and try again with the new code above.',
};
