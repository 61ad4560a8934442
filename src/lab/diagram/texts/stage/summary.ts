import type { Damage, Lead, Outlook, SilentMajority } from '../../findings/summary.ts';

export const starting = 'Starting…';
export const looksForCluster = 'This tab looks for its cluster.';
export const writing = 'A write is on its way.';
export const healAll = 'Heal all';
export const reloadAll = 'Reload all tabs';
export const allAreBack = 'All are back, with their data.';

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
/** The sentence has room for so many names, and for so many kinds of damage. */
const MAX_NAMES = 3;
const MAX_KINDS = 2;

/** Empty: nothing is broken. */
export function damage({ crashed, paused, silent, cutOff, links }: Damage): string {
  const kinds = [
    about(crashed, 'has crashed', 'have crashed'),
    about(silent, 'is not heard', 'are not heard'),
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
      return `${who.name} is alone.`;
    case 'stranded':
      return `${who.name} leads without a majority.`;
    case 'leaders':
      return about(who.names, 'leads', 'claim to lead');
    case 'candidates':
      return about(who.names, 'asks for votes', 'ask for votes');
    case 'nobody':
      return 'Nobody leads.';
    case 'not-needed':
      return 'ABD needs no leader.';
  }
}

export function outlook(what: Outlook): string {
  switch (what.kind) {
    case 'few-tabs':
      if (what.members > 1) return 'Only the leader votes, until another tab joins.';
      return what.seats < 3
        ? 'Another tab would keep a copy.'
        : `${capital(what.seats)} tabs can lose one, and go on.`;
    case 'agree':
      if (what.members === 1) return 'It has the only copy.';
      return what.members === 2 ? 'Both copies agree.' : `All ${word(what.members)} copies agree.`;
    case 'catching-up':
      return 'Some copies are behind.';
    case 'differ':
      return 'The copies differ.';
    case 'writable':
      return 'A majority can write.';
    case 'majority':
      if (what.able === what.voters) return 'Any majority can read and write.';
      return `${capital(what.able)} of ${word(what.voters)} can still write.`;
    case 'electable':
      return 'Writes wait until a majority elects a leader.';
    case 'no-majority':
      if (what.voters === 1) return 'Nobody can write.';
      return `Nobody can write: that takes ${word(what.needed)} of ${word(what.voters)}.`;
  }
}

export function isBack(name: string): string {
  return `${name} is back, with its data.`;
}

export function writesWait({ names, needed }: SilentMajority): string {
  if (needed > 1) return `Writes here wait for ${word(needed)} more voters.`;
  return `Writes here wait for ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names)}.`;
}

/** Empty: there are no learners. */
export function learnersDoNotVote(names: readonly string[]): string {
  return about(names, 'is a learner, without a vote', 'are learners, without a vote');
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
