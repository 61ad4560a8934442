import { networkFaults } from '../../inspect/faults/network-faults.ts';
import { sentence } from '../../texts/format.ts';
import { isOfLesson } from '../../model/rule-prefix.ts';
import { hearsNoLeader, stateOf, type PageView } from '../../model/view.ts';
import type { Banner } from './banner.ts';
import * as text from '../../texts/banners.ts';

interface Lack {
  readonly title: string;
  /** Sentences, the most helpful first. */
  readonly advice: readonly string[];
  /** How many closed voters must be reopened to reach a majority. */
  readonly closed: number;
}

/** Whether healing the user's faults would give this member a majority. The stage shows those faults. */
export function isBrokenOnPurpose({ rules, nodes, status }: PageView): boolean {
  const states = status.members
    .filter(({ kind }) => kind === 'voter')
    .map(({ name }) => stateOf(nodes, name));
  const hasFaults = rules.length > 0 || states.includes('paused') || states.includes('stopped');
  const { length: open } = states.filter((state) => state !== 'gone' && state !== 'asleep');
  return hasFaults && !rules.some(isOfLesson) && 2 * open > states.length;
}

/** Explains why this member cannot commit. The likeliest cause is shown, and the rest is collapsed. */
export function quorumBanner(view: PageView): Banner {
  const { rules, phaseDetail } = view;
  const { title, advice, closed } = hearsNoLeader(view)
    ? { title: text.noLeaderHeard, advice: [text.waitsForLeader, text.reachesMajority], closed: 0 }
    : lackOfMajority(view);
  const [first = '', ...rest] = [...causesIn(rules), ...advice];
  const more = [...(phaseDetail === null ? [] : [sentence(phaseDetail)]), ...rest, text.meanwhile].join(' ');
  const banner: Banner = { id: 'no-quorum', level: 'warning', title, text: first, more, action: null };
  // Fault rules and sleep are temporary, so offer recovery only if tabs are missing.
  if (closed === 0 || rules.length > 0) return banner;
  return {
    ...banner,
    // Opening a tab helps, because it resumes one of the members stored in this browser.
    action: { label: text.openMissing(closed), action: { kind: 'open-tab' } },
    otherwise: { label: text.startAnew, action: { kind: 'start-anew' } },
  };
}

function lackOfMajority({ status, signaling, nodes }: PageView): Lack {
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const majority = Math.floor(voters.length / 2) + 1;
  // A tab that is open but cut off by a rule is not missing.
  const open = new Set(status.peers.filter(({ state }) => state === 'connected').map(({ id }) => id));
  const missing = voters.filter(({ id }) => id !== status.memberId && !open.has(id));
  const asleep = voters.filter(({ name }) => stateOf(nodes, name) === 'asleep').map(({ name }) => name);
  const { length: away } = missing.filter(({ name }) => !asleep.includes(name));
  const closed = Math.max(0, Math.min(away, majority - (voters.length - missing.length)));
  const only = voters.length === 1 ? voters[0] : undefined;
  const wait =
    only === undefined ? text.waitsForMajority(majority, voters.length) : text.waitsForVoter(only.name);
  // Without the signaling server, tabs of other devices do not find this one.
  const isWithoutServer = signaling.state !== 'connected' && signaling.state !== 'connecting';
  const advice = [
    ...(asleep.length === 0 ? [wait] : [text.asleep(asleep), wait, text.keepAwake]),
    ...(closed > 0 ? [text.reopen(isWithoutServer)] : []),
  ];
  return { title: text.noQuorum, advice, closed };
}

function causesIn(rules: PageView['rules']): string[] {
  if (rules.length === 0) return [];
  return [rules.some(isOfLesson) ? text.lessonBroke : text.faultsBroke(networkFaults(rules).length)];
}
