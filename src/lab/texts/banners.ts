import { plural, sentence } from './format.ts';

/** A banner's text. */
export interface Words {
  readonly title: string;
  /** One sentence. */
  readonly text: string;
  /** Details, initially collapsed. */
  readonly more?: string;
}

export const more = 'More';
export const hide = 'Hide this banner';

export const resumeNode = 'Resume this node';
export const restartNode = 'Restart this node';
export const reload = 'Reload this tab';
export const reloadAll = 'Reload all tabs';
export const rejoin = 'Join as a new member';
export const dismiss = 'Got it';
export const startAnew = 'Start anew…';

/** The button opens one tab, however many are missing. */
export function openMissing(missing: number): string {
  return missing === 1 ? 'Open the missing tab' : 'Open a missing tab';
}

/** Formats the reason given by the node or server, if any. */
function said(detail: string | null): string {
  return detail === null ? '' : sentence(detail);
}

// ── This node ───────────────────────────────────────────────────────────────────────────────────

export const paused: Words = {
  title: 'Paused',
  text: 'This node is not sending or processing messages.',
  more: 'Its timers are stopped, and the other members see it as unreachable.',
};

export const takenOver: Words = {
  title: 'Another tab has taken over this member',
  text: 'This tab still shows the cluster and sends its requests to a running member.',
};
export const joinAsAnother = 'Join as another member';

export function crashed(detail: string | null): Words {
  return {
    title: 'Crash injected',
    text: 'The node’s worker was killed, as if the tab had crashed.',
    more: `Its volatile state is lost, but its persistent state is intact. ${said(detail)}`,
  };
}

export const unknownReason = 'unknown reason';

function stoppedBecause(reason: string): string {
  return `Node stopped: ${sentence(reason)}`;
}

export function stoppedWithoutSpace(reason: string): Words {
  const text = 'This node will restart automatically when space is available.';
  return { title: stoppedBecause(reason), text, more: FREE_SPACE };
}

export function stopped(reason: string, isSafeToWipe: boolean): Words {
  return {
    title: stoppedBecause(reason),
    text: 'A node that cannot trust its storage must not vote.',
    more: isSafeToWipe
      ? 'Reload this tab. If it stops again, wipe its storage to rejoin as a new member. The cluster continues without it.'
      : 'Reload this tab. If it stops again, open the cluster’s other tabs first: without them, wiping its storage may lose data.',
  };
}

export function outdated(reason: string): Words {
  return {
    title: 'This tab is out of date',
    text: 'Reload it to get the latest version.',
    more: `${sentence(reason)} Your stored data is kept. If reloading does not help, the server is unreachable or needs an update.`,
  };
}

// ── Membership ──────────────────────────────────────────────────────────────────────────────────

const JOINS_BY_ITSELF =
  'This tab will join automatically once a majority of the voters is online. If they are permanently ' +
  'lost, start a new cluster under Invite.';

export function joining(detail: string | null): Words {
  return { title: 'Joining the cluster', text: said(detail), more: JOINS_BY_ITSELF };
}

export function receiving(detail: string | null): Words {
  return { title: 'Joining the cluster: keep this tab open', text: said(detail) };
}

export function doubtfulLink(detail: string | null): Words {
  return {
    title: 'Joining, but the link may be corrupted',
    text: said(detail),
    more:
      'The link is entirely lowercase or uppercase, so another program may have altered it. Ask for the ' +
      `link again. ${JOINS_BY_ITSELF}`,
  };
}

export function noRoom(detail: string | null): Words {
  return {
    title: 'The cluster is at capacity',
    text: 'This tab will join automatically when a slot is free.',
    more: `${said(detail)} None of the reachable tabs can accept another observer either.`,
  };
}

export function observer(members: number): Words {
  return {
    title: 'This tab is an observer',
    text: 'It can read and write, but does not vote.',
    more:
      `The cluster has reached its limit of ${plural(members, 'member')}. This tab cannot be elected, but ` +
      'will become a member automatically when a slot is free.',
  };
}

export const replaced: Words = {
  title: 'Replaced as a voter',
  text: 'This tab was offline for so long that a learner was promoted to replace it.',
  more:
    'It is now a learner: it replicates all data and accepts reads and writes, but does not count ' +
    'towards a majority. It becomes a voter again if you promote it or another voter is lost.',
};

export const removed: Words = {
  title: 'Removed from the cluster',
  text: 'This member was removed, and the cluster continues without it.',
  more: 'It can rejoin as a new member and copy the data from the others.',
};

// ── No quorum: single sentences, of which the page chooses some ─────────────────────────────────

export const noQuorum = 'No quorum';
export const noLeaderHeard = 'No Raft leader';
export const waitsForLeader =
  'Raft reads and writes in this tab are waiting for a leader, which ABD does not need.';
export const reachesMajority =
  'This tab can reach a majority. Either an election is about to finish, or the leader’s messages are not arriving.';
export const meanwhile =
  'A write that times out returns unknown, or failed if it was never sent. Local reads still work.';
export const lessonBroke = 'A lesson in another tab has injected network faults, and will heal them.';
export const keepAwake =
  'To keep tabs awake, pin them, or add this site to “Always keep these sites active” at chrome://settings/performance.';

export function waitsForVoter(name: string): string {
  return `Reads and writes are waiting for ${name}, the only voter.`;
}

export function waitsForMajority(majority: number, voters: number): string {
  return `Reads and writes are blocked until ${majority} of the ${voters} voters can communicate.`;
}

export function faultsBroke(faults: number): string {
  return `${plural(faults, 'fault')} may be the cause: press Heal all.`;
}

export function asleep(names: readonly string[]): string {
  return names.length === 1
    ? `${names.join()}’s tab is asleep to save memory, so click it to wake it.`
    : `Tabs ${new Intl.ListFormat('en-GB').format(names)} are asleep to save memory, so click each one to wake it.`;
}

export function reopen(isOnlyThisBrowser: boolean): string {
  return (
    `Reopen the missing tabs${isOnlyThisBrowser ? ' in this browser' : ''}. If they are permanently ` +
    'lost, start anew from this tab’s data.'
  );
}

// ── The browser ─────────────────────────────────────────────────────────────────────────────────

const FREE_SPACE =
  'To free space, delete unused keys, or remove files or other sites’ data from this device.';

export const littleSpace: Words = {
  title: 'Low on storage',
  text: 'This site has used most of its storage quota.',
  more: `Writes will be rejected when it runs out. ${FREE_SPACE}`,
};

export const noSpace: Words = {
  title: 'No space left',
  text: 'This site’s storage quota is almost exhausted, so this tab cannot add data.',
  more: `Reading and deleting still work. ${FREE_SPACE}`,
};

export function noSpaceElsewhere(names: readonly string[]): Words {
  return {
    title: 'Another tab has no space left',
    text: `Storage is almost full on ${names.join(', ')}, so no data can be added.`,
    more: 'Delete keys, free space on that device, or close that tab.',
  };
}

export const discarded: Words = {
  title: 'This tab was asleep',
  text: 'It has rejoined the cluster with all of its data.',
  more: `The browser discarded the tab to save memory, which stopped its node. ${keepAwake}`,
};

/** How to grant the browser's local network permission after its prompt has closed. */
const ALLOW_LATER = 'click the icon next to the page’s address and allow local network access.';

export const networkPrompt: Words = {
  title: 'Allow this page to connect',
  text: 'When the browser asks about devices on your local network, choose “Allow”.',
  more: `This tab needs that permission to connect to the other tabs. If you do not see a prompt, ${ALLOW_LATER}`,
};

export const networkDenied: Words = {
  title: 'Local network access denied',
  text: 'The browser is blocking connections to other devices on your local network.',
  more: `To fix this, ${ALLOW_LATER} This tab will keep retrying.`,
};

export const noWebRtc: Words = {
  title: 'Other devices are unreachable',
  text: 'This tab can connect only to tabs in this browser.',
  more: 'WebRTC is unavailable. A browser setting or extension may have disabled it.',
};

// ── The server ──────────────────────────────────────────────────────────────────────────────────

const RELOAD_KEEPS = 'Pending operations finish first, and form input is preserved.';

export const newVersion: Words = {
  title: 'A new version is ready',
  text: 'Reload this tab to update it.',
  more: RELOAD_KEEPS,
};

export const newConfiguration: Words = {
  title: 'The configuration has changed',
  text: 'Reload this tab to apply it.',
  more: RELOAD_KEEPS,
};

export function signalingLost(detail: string | null, isMember: boolean): Words {
  return {
    title: 'Signaling server offline',
    text: 'Tabs in this browser can still find each other, and connected devices stay connected.',
    more: `${said(detail)} ${isMember ? 'The cluster works without it. ' : ''}To add another device, press “Without a server” under Invite. This tab keeps trying to reach the server.`,
  };
}

export function certificateForgotten(detail: string | null, isMember: boolean): Words {
  const lost = signalingLost(detail, isMember);
  return {
    title: lost.title,
    text: 'If the server is running, open this page in another tab and accept the certificate again.',
    more:
      'The browser’s certificate exception may have expired, which happens after a week in Chrome. On ' +
      `iPhones, iPads and Safari, you must install the certificate (see docs/configuration.md). ${lost.text} ` +
      (lost.more ?? ''),
  };
}

export function clusterFull(detail: string | null): Words {
  return {
    title: 'This cluster is full',
    text: 'Close a tab that you do not need.',
    more: `The signaling server is not accepting more tabs for this cluster${detail === null ? '' : `: ${detail}`}. This tab will keep retrying, and can still find tabs in this browser.`,
  };
}

export function signalingRefused(detail: string | null): Words {
  return {
    title: 'Rejected by the signaling server',
    text: 'Until the server accepts it, this tab can find only tabs in this browser.',
    more: `${detail === null ? '' : `Reason: ${sentence(detail)} `}This tab will keep retrying.`,
  };
}

export function ownRules(written: number): Words {
  return {
    title: 'These tabs run your rules',
    text:
      written === 1 ? 'Your one rule passes its check.' : `All ${written} of your rules pass their checks.`,
  };
}

export function wrongRules(names: readonly string[]): Words {
  return {
    title: 'These tabs run your rules',
    text: `${new Intl.ListFormat('en').format(names)} ${names.length === 1 ? 'is' : 'are'} wrong. Run “npm run exercise” to see why.`,
  };
}

/** `error` begins with the file and the line, if they are known. */
export function moduleError(names: readonly string[], error: string): Words {
  return { title: `Error in your algorithm on ${new Intl.ListFormat('en').format(names)}`, text: error };
}

export function moduleDiffers(file: string, names: readonly string[]): Words {
  return {
    title: `The tabs run different instances of ${file}`,
    text: `This tab’s instance exchanges no messages with ${new Intl.ListFormat('en').format(names)}.`,
    more: 'After an edit, every tab must reload. A member that has missed a change of voters must first catch up.',
  };
}

export function moduleEmptied(file: string, cause: 'edit' | 'voters'): Words {
  return {
    title: 'Your algorithm’s state was emptied',
    text: `${cause === 'edit' ? `${file} was edited` : 'The voters changed'}, so every member started with empty storage.`,
  };
}
