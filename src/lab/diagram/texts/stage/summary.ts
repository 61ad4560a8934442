import type { Damage, Lead, Outlook, SilentMajority } from '../../findings/summary.ts';

export const starting = 'Starting…';
export const looksForCluster = 'Looking for the cluster.';
export const replayingWrite = 'Replaying a write in slow motion.';
export const unobserved = 'This tab did not observe that moment.';
export const whyUnobserved = 'It was hidden or suspended.';
export const healAll = 'Heal all';
export const reloadAll = 'Reload all tabs';
export const allAreBack = 'All members recovered their data.';

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
/** The maximum numbers of names and fault kinds in the summary sentence. */
const MAX_NAMES = 3;
const MAX_KINDS = 2;

/** Describes the current faults. Returns an empty string if there are none. */
export function damage({ crashed, paused, silent, cutOff, links }: Damage): string {
  const kinds = [
    about(crashed, 'has crashed', 'have crashed'),
    about(silent, 'is offline', 'are offline'),
    about(paused, 'is paused', 'are paused'),
    about(cutOff, 'is cut off', 'are cut off'),
    aboutLinks(links),
  ];
  return kinds
    .filter((said) => said !== '')
    .slice(0, MAX_KINDS)
    .join(' ');
}

export function lead(who: Lead): string {
  switch (who.kind) {
    case 'alone':
      return `${who.name} is the only member.`;
    case 'stranded':
      return `Leader ${who.name} has no quorum.`;
    case 'leaders':
      return about(who.names, 'is the leader', 'claim leadership');
    case 'candidates':
      return about(who.names, 'is requesting votes', 'are requesting votes');
    case 'nobody':
      return 'There is no leader.';
    case 'not-needed':
      return 'ABD needs no leader.';
    case 'unknown':
      return 'The tabs run your algorithm.';
  }
}

export function outlook(what: Outlook): string {
  switch (what.kind) {
    case 'few-tabs':
      if (what.members > 1) return 'Only the leader votes until a third tab joins.';
      return what.seats < 3
        ? 'Open another tab to add a replica.'
        : `${capital(what.seats)} tabs can survive a failure.`;
    case 'agree':
      if (what.members === 1) return 'It is the only replica.';
      return what.members === 2 ? 'Both replicas agree.' : `All ${word(what.members)} replicas agree.`;
    case 'catching-up':
      return 'Some replicas are behind.';
    case 'differ':
      return 'The replicas differ.';
    case 'writable':
      return 'A majority can write.';
    case 'majority':
      if (what.able === what.voters) return 'Any majority can read and write.';
      return `${capital(what.able)} of ${word(what.voters)} can still write.`;
    case 'running':
      if (what.voters === 1) return `Its only voter is ${what.running === 1 ? 'up' : 'down'}.`;
      return `${what.running === 0 ? 'None' : capital(what.running)} of its ${word(what.voters)} voters ${what.running === 1 ? 'is' : 'are'} up.`;
    case 'electable':
      return 'Writes wait until a majority elects a leader.';
    case 'no-majority':
      if (what.voters === 1) return 'Writes are blocked.';
      return `Writes need ${word(what.needed)} of ${word(what.voters)} voters.`;
  }
}

/** Labels the past moment that the stage shows. */
export function earlier(time: string): string {
  return `Earlier, at ${time}:`;
}

/** Labels a past moment of a simulated run. */
export function earlierInRun(ms: number): string {
  return earlier(`${(ms / 1000).toFixed(2)} s`);
}

/** Follows the description of a violation. */
export function happenedAt(time: string): string {
  return `This happened at ${time}.`;
}

export function isBack(name: string): string {
  return `${name} recovered its data.`;
}

export function writesWait({ names, needed }: SilentMajority): string {
  if (needed > 1) return `This tab needs ${word(needed)} more voters to write.`;
  return `This tab needs ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names)} to write.`;
}

/** Explains that the named learners do not vote. Returns an empty string if there are none. */
export function learnersDoNotVote(names: readonly string[]): string {
  return about(names, 'is a non-voting learner', 'are non-voting learners');
}

function about(names: readonly string[], ofOne: string, ofMany: string): string {
  if (names.length === 0) return '';
  if (names.length > MAX_NAMES) return `${capital(names.length)} members ${ofMany}.`;
  const subject = new Intl.ListFormat('en-GB').format(names);
  return `${subject} ${names.length === 1 ? ofOne : ofMany}.`;
}

function aboutLinks(links: Damage['links']): string {
  const [first] = links;
  if (first === undefined) return '';
  const isPlain = ['cut', 'slow', 'lossy'].includes(first.fault);
  const fault = isPlain && links.every((link) => link.fault === first.fault) ? first.fault : 'faulty';
  return links.length === 1
    ? `The link ${first.ends.join('–')} is ${fault}.`
    : `${capital(links.length)} links are ${fault}.`;
}

function word(count: number): string {
  return NUMBERS[count] ?? String(count);
}

function capital(count: number): string {
  return word(count).replace(/^./, (first) => first.toUpperCase());
}
