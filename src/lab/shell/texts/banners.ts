import { isNewerVersion } from '../../../core/level.ts';
import { mayHaveLostItsCase, parseFragment, isLocalHost } from '../../../cluster/extend.ts';
import type { Action } from '../../common/action.ts';
import { openTab, restart, resume } from '../../common/texts/actions.ts';
import { plural, sentence } from '../../common/texts/format.ts';
import { isOfLesson } from '../../learn/lessons/rule-prefix.ts';
import { hasEnded, hearsNoLeader, stateOf, type PageView } from '../../view.ts';

export interface Banner {
  id: string;
  level: 'info' | 'warning' | 'error';
  title: string;
  text: string;
  action: { label: string; action: Action } | null;
  /** What helps if the action does not. */
  otherwise?: Banner['action'];
}

/** What the person at this place of the page should know and could do about it, the most serious first. */
export function bannersOf(view: PageView, place = ''): Banner[] {
  const banners = allBanners(view);
  // The lessons say themselves how many tabs are missing, and have a button that opens them.
  return place === 'lessons' ? banners.filter(({ id }) => !FEW_TABS.includes(id)) : banners;
}

const FEW_TABS = ['alone', 'one-voter'];

function allBanners(view: PageView): Banner[] {
  if (hasEnded(view.phase)) return phaseBanners(view);
  // The lesson itself explains what it has broken.
  const isInLesson = view.lesson !== null && view.lesson.now.kind !== 'over';
  return [
    ...(view.paused && !isInLesson ? [PAUSED] : []),
    ...phaseBanners(view).filter(({ id }) => !(isInLesson && id === 'no-quorum')),
    ...spaceBanners(view),
    ...(view.isReplaced ? [REPLACED] : []),
    ...(view.wasDiscarded ? [DISCARDED] : []),
    ...(view.signaling.state === 'lost' ? [signalingLost(view)] : []),
    ...(view.signaling.state === 'refused' ? [signalingRefused(view)] : []),
    ...(view.signaling.state === 'full' ? [clusterFull(view)] : []),
    ...(view.blockedBy === null ? [] : [BLOCKED[view.blockedBy]]),
    // A reload would end a test or a lesson.
    ...(view.offline.update === null || isInLesson || view.test?.report === null
      ? []
      : [UPDATES[view.offline.update]]),
  ];
}

const PAUSED: Banner = {
  id: 'paused',
  level: 'warning',
  title: 'Paused',
  text: 'This node neither sends nor answers, and its timers stand still. To the others it is lost.',
  action: { label: `${resume} this node`, action: { kind: 'resume' } },
};

const REPLACED: Banner = {
  id: 'replaced',
  level: 'info',
  title: 'Replaced as a voter',
  text: 'This tab was away for so long that a learner was given its vote. Now it is a learner: it keeps all data and takes reads and writes, but does not count for the majority. It becomes a voter again when another one is lost, or when it is promoted.',
  action: null,
};

const FREE_SPACE =
  'To free space, delete keys that are no longer needed, or files and other sites’ data on this device.';

/** This browser or that of another member has little space left for this site. */
function spaceBanners({ status: { room, fullMembers } }: PageView): Banner[] {
  if (room !== 'short' && fullMembers !== undefined) {
    const text = `The browser of ${fullMembers.join(', ')} has hardly any space left, so nothing can be added. Delete keys, free space on that device, or close that tab.`;
    return [{ id: 'space', level: 'warning', title: 'Another tab has no space left', text, action: null }];
  }
  if (room !== 'low' && room !== 'short') return [];
  const isShort = room === 'short';
  return [
    {
      id: 'space',
      level: 'warning',
      title: isShort ? 'No space left' : 'Little space left',
      text: isShort
        ? `This browser stores hardly anything more for this site, so nothing can be added here. Reading and deleting still work. ${FREE_SPACE}`
        : `This browser has used most of the space that it allows this site. Writes will be refused when it runs out. ${FREE_SPACE}`,
      action: null,
    },
  ];
}

/** How people answer the browser's question later. */
const ALLOW_LATER =
  'press the icon before the page’s address, and allow access to devices in your local network.';

/** The browser keeps this page from tabs on other devices. */
const BLOCKED: Readonly<Record<NonNullable<PageView['blockedBy']>, Banner>> = {
  prompt: {
    id: 'network-prompt',
    level: 'warning',
    title: 'Allow this page to connect',
    text: `The browser asks whether this page may reach devices in your local network. It needs this to connect to the other tabs: choose “Allow”. This tab waits for your answer. If you see no question, ${ALLOW_LATER}`,
    action: null,
  },
  denied: {
    id: 'network-denied',
    level: 'warning',
    title: 'Not allowed to connect',
    text: `The browser does not let this page connect to tabs on other devices of your local network. To allow it, ${ALLOW_LATER} This tab keeps trying.`,
    action: null,
  },
  'no-webrtc': {
    id: 'no-webrtc',
    level: 'warning',
    title: 'Other devices are out of reach',
    text: 'This browser does not offer WebRTC to this page: a setting or an extension may have switched it off. This tab reaches the other tabs of this browser only.',
    action: null,
  },
};

/** What keeps Chrome from discarding hidden tabs. */
const KEEP_AWAKE =
  'To keep tabs awake, pin them, or add this site to “Always keep these sites active” at chrome://settings/performance.';

const DISCARDED: Banner = {
  id: 'discarded',
  level: 'info',
  title: 'This tab was asleep',
  text: `The browser had discarded it to save memory, and its node with it. Now it takes part again, and has all its data. ${KEEP_AWAKE}`,
  action: { label: 'Got it', action: { kind: 'dismiss-discarded' } },
};

const REMOVED: Banner = {
  id: 'removed',
  level: 'warning',
  title: 'Removed from the cluster',
  text: 'Somebody has removed this member. The others continue without it, and it comes back only as a new member, which gets the data from them.',
  action: { label: 'Join as a new member', action: { kind: 'rejoin' } },
};

const UPDATES: Readonly<Record<NonNullable<PageView['offline']['update']>, Banner>> = {
  version: updated('new-version', 'A new version is ready', 'This tab keeps its version'),
  configuration: updated(
    'new-configuration',
    'The configuration has changed',
    'This tab keeps the former one',
  ),
};

function updated(id: string, title: string, state: string): Banner {
  return {
    ...{ id, level: 'info', title },
    text: `${state} until you reload it. Your operations in flight end first, and what you have typed stays.`,
    action: { label: 'Reload this tab', action: { kind: 'reload' } },
  };
}

function phaseBanners(view: PageView): Banner[] {
  switch (view.phase) {
    case 'starting':
      return [{ id: 'starting', level: 'info', title: 'Starting', text: detailOf(view), action: null }];
    case 'joining':
      return [joining(view)];
    case 'alone':
      return [alone(view)];
    case 'no-quorum':
      return [noQuorum(view)];
    case 'stopped':
      return [stopped(view)];
    case 'crashed':
      return [crashed(view)];
    case 'removed':
      return [REMOVED];
    case 'ready':
      return view.status.role === 'observer' ? [observer(view)] : oneVoter(view);
  }
}

function detailOf({ phaseDetail }: PageView): string {
  return phaseDetail === null ? '' : sentence(phaseDetail);
}

function crashed(view: PageView): Banner {
  return {
    id: 'crashed',
    level: 'warning',
    title: 'Crashed on purpose',
    text: `The node’s process is gone, as if the tab had died: what it only remembered is lost, what it had stored is not. ${detailOf(view)}`,
    action: { label: `${restart} this node`, action: { kind: 'restart' } },
  };
}

function stopped(view: PageView): Banner {
  const reason = view.status.stoppedReason ?? view.phaseDetail ?? 'the reason is not known';
  if (isNewerVersion(reason)) return outdated(reason);
  return {
    id: 'stopped',
    level: 'error',
    title: `Stopped, because: ${sentence(reason)}`,
    text: stoppedAdvice(view),
    action: { label: 'Reload this tab', action: { kind: 'reload' } },
  };
}

/** Wiping loses nothing only if a majority of the voters has the data without this one. */
function stoppedAdvice({ status: { room, members, memberId } }: PageView): string {
  if (room === 'short') return `${FREE_SPACE} This node starts again by itself once there is room.`;
  const voters = members.filter(({ kind }) => kind === 'voter');
  const { length: left } = voters.filter(({ id, reachable }) => reachable && id !== memberId);
  const text = 'A node that cannot trust its storage must not vote. Reload this tab.';
  return 2 * left > voters.length
    ? `${text} If it stops again, wipe its storage to come back as a new member. The cluster continues without it.`
    : `${text} If it stops again, open the other tabs of the cluster first: without them, wiping its storage may lose data.`;
}

function outdated(reason: string): Banner {
  return {
    id: 'outdated',
    level: 'warning',
    title: 'This tab is too old',
    text: `${sentence(reason)} What it has stored stays there. If the page is as old after that, the server cannot be reached, or has to be updated.`,
    action: { label: 'Reload this tab', action: { kind: 'reload' } },
  };
}

function joining(view: PageView): Banner {
  if (view.isRefused)
    return {
      id: 'joining',
      level: 'warning',
      title: 'No room in the cluster',
      text: `${detailOf(view)} None of the tabs that this one has reached can take it on as an observer, either. It keeps looking, and comes in by itself.`,
      action: null,
    };
  return {
    id: 'joining',
    level: 'info',
    title: 'Joining the cluster',
    text: view.isSupplied
      ? `${detailOf(view)} Keep it open.`
      : `${detailOf(view)} It happens by itself as soon as members with a majority are open. If their tabs are gone for good, start a new cluster under Invite.${linkDoubt(view)}`,
    action: null,
  };
}

/** The secret of a link that lost its case is that of another cluster, which nobody has. */
function linkDoubt({ joinLink }: PageView): string {
  const fragment = parseFragment(new URL(joinLink).hash);
  return fragment.kind === 'secret' && mayHaveLostItsCase(fragment.secret)
    ? ' The link may be damaged: all its letters are small or all are capital. A program may have changed them, so ask for the link again.'
    : '';
}

function observer({ status: { members } }: PageView): Banner {
  return {
    id: 'observer',
    level: 'info',
    title: 'This tab observes',
    text: `The cluster has ${members.length} members, which is the most that it can have. This tab shows the same data and can change it, but it has no vote and cannot lead. It becomes a member by itself as soon as there is room.`,
    action: null,
  };
}

function alone({ targetVoters }: PageView): Banner {
  return {
    id: 'alone',
    level: 'info',
    title: 'A cluster of one',
    text: `It works, but only this tab holds the data. ${withAllTabs(targetVoters)}`,
    action: { label: 'Open a second tab', action: { kind: 'open-tab' } },
  };
}

function withAllTabs(targetVoters: number): string {
  const lost =
    targetVoters < 5
      ? 'one of them is closed, crashes or loses its network'
      : 'two of them are closed, crash or lose their network';
  return `With ${plural(Math.max(3, targetVoters), 'tab')} open, it keeps working when any ${lost}.`;
}

/** A second tab gets no vote before a third one comes (docs/decisions/0029). */
function oneVoter(view: PageView): Banner[] {
  const { targetVoters, status } = view;
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const [voter] = voters;
  if (voters.length !== 1 || voter === undefined || targetVoters < 2) return [];
  const isOwn = voter.id === status.memberId;
  const others = status.members.filter(({ id, reachable }) => reachable && id !== status.memberId);
  if (isOwn && others.length === 0) return [alone(view)];
  const keeper = isOwn ? 'This tab' : `The tab of ${voter.name}`;
  return [
    {
      id: 'one-voter',
      level: 'info',
      title: isOwn ? 'This tab keeps the cluster' : `${voter.name} keeps the cluster`,
      text: `${keeper} alone confirms writes, and other tabs have them a moment later. They may come and go, but without ${isOwn ? 'this one' : voter.name} the cluster waits. ${withAllTabs(targetVoters)}`,
      action: { label: 'Open a third tab', action: { kind: 'open-tab' } },
    },
  ];
}

function noQuorum(view: PageView): Banner {
  const { title, why, where, remedy, closed } = hearsNoLeader(view) ? NO_LEADER_HEARD : noMajority(view);
  const cause = causeOf(view.rules);
  // Rules and sleep pass, so the way out is offered only where tabs are missing.
  const isStranded = closed > 0 && view.rules.length === 0;
  return {
    id: 'no-quorum',
    level: 'warning',
    title,
    text: `${detailOf(view)} ${why} Until then reads and writes ${where}wait; a write that times out is unknown, or failed if no leader was known at all. Local reads still answer.${remedy}${cause.text}`,
    ...(isStranded ? { action: openMissing(closed), otherwise: START_ANEW } : { action: cause.action }),
  };
}

/** A new tab becomes one of the members that this browser has stored. */
function openMissing(tabs: number): Banner['action'] {
  const label = tabs === 1 ? 'Open the missing tab' : 'Open a missing tab';
  return { label, action: { kind: 'open-tab' } };
}

const START_ANEW: Banner['action'] = { label: 'Start anew…', action: { kind: 'start-anew' } };

const NO_LEADER_HEARD = {
  title: 'No leader heard',
  why: 'This tab reaches a majority: they are about to elect a leader, or have one whose messages do not come here.',
  where: 'here ',
  remedy: '',
  /** How many of the voters that a majority lacks have no open tab. */
  closed: 0,
};

function noMajority({ status, signaling, nodes }: PageView): typeof NO_LEADER_HEARD {
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const majority = Math.floor(voters.length / 2) + 1;
  // A tab that is open but cut off by a rule is not missing.
  const open = new Set(status.peers.filter(({ state }) => state === 'connected').map(({ id }) => id));
  const missing = voters.filter(({ id }) => id !== status.memberId && !open.has(id));
  const asleep = voters.filter(({ name }) => stateOf(nodes, name) === 'asleep').map(({ name }) => name);
  const { length: away } = missing.filter(({ name }) => !asleep.includes(name));
  const closed = Math.min(away, majority - (voters.length - missing.length));
  return {
    title: 'No quorum',
    why:
      voters.length === 1
        ? `Only ${voters[0]?.name ?? 'the voter'} can lead and commit.`
        : `It takes ${majority} of the ${voters.length} voters, talking to each other, to lead and to commit.`,
    where: '',
    remedy: `${asleepText(asleep)}${closed > 0 ? openText(signaling.state) : ''}`,
    closed,
  };
}

/** Without the signaling server, tabs of other devices do not find this one. */
function openText(signaling: PageView['signaling']['state']): string {
  const isWithoutServer = signaling !== 'connected' && signaling !== 'connecting';
  return ` Open the missing tabs${isWithoutServer ? ' of this browser' : ''} again. If they are gone for good, start anew from this tab’s data.`;
}

function asleepText(names: readonly string[]): string {
  if (names.length === 0) return '';
  const [tabs, them] = names.length === 1 ? ['The tab of', 'it'] : ['The tabs of', 'each of them'];
  const verb = names.length === 1 ? 'is' : 'are';
  return ` ${tabs} ${names.join(' and ')} ${verb} asleep, because the browser saves memory: click on ${them}. ${KEEP_AWAKE}`;
}

function causeOf(rules: PageView['rules']): { readonly text: string; readonly action: Banner['action'] } {
  if (rules.length === 0) return { text: '', action: null };
  if (rules.some(isOfLesson))
    return { text: ' A lesson in another tab has broken the links, and will heal them.', action: null };
  return { text: ` ${plural(rules.length, 'fault')} may be the cause: press Heal.`, action: null };
}

function signalingLost(view: PageView): Banner {
  const isMember = view.phase === 'ready' || view.phase === 'no-quorum';
  const isDoubtful = hasOwnCertificate(view.signaling.url);
  return {
    id: 'signaling-lost',
    level: 'warning',
    title: 'Signaling server lost',
    text: `${view.signaling.detail === null ? '' : `${sentence(view.signaling.detail)} `}${
      isMember ? 'The cluster works without it. ' : ''
    }Tabs of this browser find each other, new ones too, and connected devices stay connected. To add another device, press “Without a server” under Invite. This tab keeps trying to reach the server.${
      isDoubtful ? CERTIFICATE : ''
    }`,
    action: isDoubtful ? { label: openTab, action: { kind: 'open-tab' } } : null,
  };
}

/** A certificate that the browser no longer takes looks like a lost server. The browser does not tell them apart. */
const CERTIFICATE =
  ' If the server runs, the browser may have forgotten that you accepted its certificate. Chrome does so after a week. Open this page in another tab, and accept the certificate again. iPhones, iPads and Safari have to trust it: docs/joining.md says how.';

/** No public authority confirms a name of a local network, so its server has made its own certificate. */
function hasOwnCertificate(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'wss:' && isLocalHost(hostname);
}

function clusterFull({ signaling: { detail } }: PageView): Banner {
  return {
    id: 'cluster-full',
    level: 'warning',
    title: 'This cluster is full',
    text: `The signaling server takes no more of its tabs${detail === null ? '' : `: ${detail}`}. Close a tab that you do not need. This one keeps trying, and finds the tabs of this browser meanwhile.`,
    action: null,
  };
}

function signalingRefused({ signaling: { detail } }: PageView): Banner {
  return {
    id: 'signaling-refused',
    level: 'warning',
    title: 'Refused by the signaling server',
    text: `${detail === null ? '' : `It says: ${sentence(detail)} `}Until the server lets this tab in, it finds only tabs of this browser. It keeps trying.`,
    action: null,
  };
}
