import { plural, sentence } from '../../model/texts/format.ts';

/** The words of a banner. */
export interface Words {
  readonly title: string;
  /** One sentence. */
  readonly text: string;
  /** The rest, which is folded. */
  readonly more?: string;
}

export const more = 'More';
export const hide = 'Hide this banner';

export const resumeNode = 'Resume this node';
export const restartNode = 'Restart this node';
export const reload = 'Reload this tab';
export const rejoin = 'Join as a new member';
export const dismiss = 'Got it';
export const startAnew = 'Start anew…';

/** The button opens one tab, however many are missing. */
export function openMissing(missing: number): string {
  return missing === 1 ? 'Open the missing tab' : 'Open a missing tab';
}

/** A reason that the node or the server gives. Null: it gives none. */
function said(detail: string | null): string {
  return detail === null ? '' : sentence(detail);
}

// ── This node ───────────────────────────────────────────────────────────────────────────────────

export const paused: Words = {
  title: 'Paused',
  text: 'This node neither sends nor answers.',
  more: 'Its timers stand still. To the others it is lost.',
};

export const takenOver: Words = {
  title: 'Another tab runs this member now',
  text: 'This tab still shows the cluster, and its client uses a running member.',
};
export const joinAsAnother = 'Join as another member';

export function crashed(detail: string | null): Words {
  return {
    title: 'Crashed on purpose',
    text: 'The node’s process is gone, as if the tab had died.',
    more: `What it only remembered is lost, what it had stored is not. ${said(detail)}`,
  };
}

export const unknownReason = 'the reason is not known';

function stoppedBecause(reason: string): string {
  return `Stopped, because: ${sentence(reason)}`;
}

export function stoppedWithoutSpace(reason: string): Words {
  const text = 'This node starts again by itself once there is room.';
  return { title: stoppedBecause(reason), text, more: FREE_SPACE };
}

export function stopped(reason: string, isSafeToWipe: boolean): Words {
  return {
    title: stoppedBecause(reason),
    text: 'A node that cannot trust its storage must not vote.',
    more: isSafeToWipe
      ? 'Reload this tab. If it stops again, wipe its storage to come back as a new member. The cluster continues without it.'
      : 'Reload this tab. If it stops again, open the other tabs of the cluster first: without them, wiping its storage may lose data.',
  };
}

export function outdated(reason: string): Words {
  return {
    title: 'This tab is too old',
    text: 'It needs a reload to get the newer version.',
    more: `${sentence(reason)} What it has stored stays there. If the page is as old after that, the server cannot be reached, or has to be updated.`,
  };
}

// ── Membership ──────────────────────────────────────────────────────────────────────────────────

const JOINS_BY_ITSELF =
  'It happens by itself as soon as members with a majority are open. If their tabs are gone for good, start a new cluster under Invite.';

export function joining(detail: string | null): Words {
  return { title: 'Joining the cluster', text: said(detail), more: JOINS_BY_ITSELF };
}

export function receiving(detail: string | null): Words {
  return { title: 'Joining the cluster: keep this tab open', text: said(detail) };
}

export function doubtfulLink(detail: string | null): Words {
  return {
    title: 'Joining, but the link may be damaged',
    text: said(detail),
    more: `All letters of the link are small or all are capital. A program may have changed them, so ask for the link again. ${JOINS_BY_ITSELF}`,
  };
}

export function noRoom(detail: string | null): Words {
  return {
    title: 'No room in the cluster',
    text: 'This tab keeps looking, and comes in by itself.',
    more: `${said(detail)} None of the tabs that this one has reached can take it on as an observer, either.`,
  };
}

export function observer(members: number): Words {
  return {
    title: 'This tab observes',
    text: 'It reads and writes the same data, but has no vote.',
    more: `The cluster has ${members} members, which is the most that it can have. This tab cannot lead. It becomes a member by itself as soon as there is room.`,
  };
}

export const replaced: Words = {
  title: 'Replaced as a voter',
  text: 'This tab was away for so long that a learner was given its vote.',
  more: 'Now it is a learner: it keeps all data and takes reads and writes, but does not count for the majority. It becomes a voter again when another one is lost, or when it is promoted.',
};

export const removed: Words = {
  title: 'Removed from the cluster',
  text: 'Somebody has removed this member, and the others continue without it.',
  more: 'It comes back only as a new member, which gets the data from them.',
};

// ── No quorum: single sentences, of which the page chooses some ─────────────────────────────────

export const noQuorum = 'No quorum';
export const noLeaderHeard = 'No leader heard';
export const waitsForLeader = 'Reads and writes here wait until this tab hears a leader.';
export const reachesMajority =
  'This tab reaches a majority: they are about to elect a leader, or have one whose messages do not come here.';
export const meanwhile =
  'A write that times out is unknown, or failed if no leader was known at all. Local reads still answer.';
export const lessonBroke = 'A lesson in another tab has broken the links, and will heal them.';
export const keepAwake =
  'To keep tabs awake, pin them, or add this site to “Always keep these sites active” at chrome://settings/performance.';

export function waitsForVoter(name: string): string {
  return `Reads and writes wait for ${name}, which alone can lead and commit.`;
}

export function waitsForMajority(majority: number, voters: number): string {
  return `Reads and writes wait until ${majority} of the ${voters} voters can talk to each other.`;
}

export function faultsBroke(faults: number): string {
  return `${plural(faults, 'fault')} may be the cause: press Heal all.`;
}

export function asleep(names: readonly string[]): string {
  return names.length === 1
    ? `The tab of ${names.join()} is asleep to save memory: click on it.`
    : `The tabs of ${names.join(' and ')} are asleep to save memory: click on each of them.`;
}

export function reopen(isOnlyThisBrowser: boolean): string {
  return `Open the missing tabs${isOnlyThisBrowser ? ' of this browser' : ''} again. If they are gone for good, start anew from this tab’s data.`;
}

// ── The browser ─────────────────────────────────────────────────────────────────────────────────

const FREE_SPACE =
  'To free space, delete keys that are no longer needed, or files and other sites’ data on this device.';

export const littleSpace: Words = {
  title: 'Little space left',
  text: 'This browser has used most of the space that it allows this site.',
  more: `Writes will be refused when it runs out. ${FREE_SPACE}`,
};

export const noSpace: Words = {
  title: 'No space left',
  text: 'This browser stores hardly anything more for this site, so nothing can be added here.',
  more: `Reading and deleting still work. ${FREE_SPACE}`,
};

export function noSpaceElsewhere(names: readonly string[]): Words {
  return {
    title: 'Another tab has no space left',
    text: `The browser of ${names.join(', ')} has hardly any space left, so nothing can be added.`,
    more: 'Delete keys, free space on that device, or close that tab.',
  };
}

export const discarded: Words = {
  title: 'This tab was asleep',
  text: 'Now it takes part again, and has all its data.',
  more: `The browser had discarded it to save memory, and its node with it. ${keepAwake}`,
};

/** How people answer the browser's question later. */
const ALLOW_LATER =
  'press the icon before the page’s address, and allow access to devices in your local network.';

export const networkPrompt: Words = {
  title: 'Allow this page to connect',
  text: 'When the browser asks about devices in your local network, choose “Allow”.',
  more: `This tab waits for your answer, because it needs this to connect to the other tabs. If you see no question, ${ALLOW_LATER}`,
};

export const networkDenied: Words = {
  title: 'Not allowed to connect',
  text: 'The browser keeps this page from other devices of your local network.',
  more: `To allow it, ${ALLOW_LATER} This tab keeps trying.`,
};

export const noWebRtc: Words = {
  title: 'Other devices are out of reach',
  text: 'This tab reaches the other tabs of this browser only.',
  more: 'This browser does not offer WebRTC to this page: a setting or an extension may have switched it off.',
};

// ── The server ──────────────────────────────────────────────────────────────────────────────────

const RELOAD_KEEPS = 'Your operations in flight end first, and what you have typed stays.';

export const newVersion: Words = {
  title: 'A new version is ready',
  text: 'This tab keeps its version until you reload it.',
  more: RELOAD_KEEPS,
};

export const newConfiguration: Words = {
  title: 'The configuration has changed',
  text: 'This tab keeps the former one until you reload it.',
  more: RELOAD_KEEPS,
};

export function signalingLost(detail: string | null, isMember: boolean): Words {
  return {
    title: 'Signaling server lost',
    text: 'Tabs of this browser find each other, and connected devices stay connected.',
    more: `${said(detail)} ${isMember ? 'The cluster works without it. ' : ''}To add another device, press “Without a server” under Invite. This tab keeps trying to reach the server.`,
  };
}

export function certificateForgotten(detail: string | null, isMember: boolean): Words {
  const lost = signalingLost(detail, isMember);
  return {
    title: lost.title,
    text: 'If the server runs, open this page in another tab, and accept the certificate again.',
    more: `The browser may have forgotten that you accepted it. Chrome does so after a week. iPhones, iPads and Safari have to trust it: docs/joining.md says how. ${lost.text} ${lost.more ?? ''}`,
  };
}

export function clusterFull(detail: string | null): Words {
  return {
    title: 'This cluster is full',
    text: 'Close a tab that you do not need.',
    more: `The signaling server takes no more of its tabs${detail === null ? '' : `: ${detail}`}. This one keeps trying, and finds the tabs of this browser meanwhile.`,
  };
}

export function signalingRefused(detail: string | null): Words {
  return {
    title: 'Refused by the signaling server',
    text: 'Until the server lets this tab in, it finds only tabs of this browser.',
    more: `${detail === null ? '' : `It says: ${sentence(detail)} `}This tab keeps trying.`,
  };
}
