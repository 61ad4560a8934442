import type { CodeProblem } from '../../model/pairing.ts';

/** What is wrong with another device's code, and what to do about it. */
export const PROBLEMS: Readonly<Record<CodeProblem, string>> = {
  damaged: 'This is no complete code: a character is wrong or missing. Copy or scan it again.',
  foreign: 'This code belongs to another cluster. Both devices must open the same one.',
  own: 'This is this device’s own code. Enter the one that the other device shows.',
  ended:
    'This code has ended. Let the other device show a new one. If that one has ended, too, the clock of one device is wrong.',
  stale:
    'This code answers an earlier code, or the code of another tab. Let the other device scan the code above again.',
  offline: 'This device has no network. Join the other device’s Wi-Fi or hotspot first.',
  unreachable:
    'The devices do not reach each other. Both must be in one network, and it must let them talk: many guest networks do not. Then begin again with the new code above.',
};
