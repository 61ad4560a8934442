import { isLocalHost, mayHaveLostItsCase, parseFragment } from '../../../tab/index.ts';
import { openTab } from '../../texts/actions.ts';
import { hasEnded, hearsNoLeader, stateOf, type PageView } from '../../model/view.ts';
import type { Words } from '../../texts/banners.ts';
import * as text from '../../texts/banners.ts';
import type { Action } from '../../common/action.ts';
import { networkFaults } from '../../inspect/faults/network-faults.ts';
import { sentence } from '../../texts/format.ts';
import { isOfLesson } from '../../model/script-rules.ts';

/** A button of a banner. */
export interface BannerOffer {
  readonly label: string;
  readonly action: Action;
}

/** A state that needs an explanation. */
export interface Banner extends Words {
  readonly id: string;
  readonly level: 'info' | 'warning' | 'error';
  readonly action: BannerOffer | null;
  /** A fallback in case `action` does not help. */
  readonly otherwise?: BannerOffer;
  /** Whether the user can close the banner. By default, only banners without an action are closable. */
  readonly isClosable?: boolean;
  /** Whether the state is usually transient. If so, the banner appears only if the state persists. */
  readonly isPassing?: boolean;
}

interface Lack {
  readonly title: string;
  /** Sentences, the most helpful first. */
  readonly advice: readonly string[];
  /** How many closed voters must be reopened to reach a majority. */
  readonly closed: number;
}

/** Whether healing the user's faults would give this member a majority. The stage shows those faults. */
function isBrokenOnPurpose({ rules, nodes, status }: PageView): boolean {
  const states = status.members
    .filter(({ kind }) => kind === 'voter')
    .map(({ name }) => stateOf(nodes, name));
  const hasFaults = rules.length > 0 || states.includes('paused') || states.includes('stopped');
  const { length: open } = states.filter((state) => state !== 'gone' && state !== 'asleep');
  return hasFaults && !rules.some(isOfLesson) && 2 * open > states.length;
}

/** Explains why this member cannot commit. The likeliest cause is shown, and the rest is collapsed. */
function quorumBanner(view: PageView): Banner {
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

const RELOAD: BannerOffer = { label: text.reload, action: { kind: 'reload' } };
const RELOAD_ALL: BannerOffer = { label: text.reloadAll, action: { kind: 'reload-all' } };
const RESTART: BannerOffer = { label: text.restartNode, action: { kind: 'restart' } };
const JOIN_AGAIN: BannerOffer = { label: text.joinAsAnother, action: { kind: 'restart' } };
const OPEN_TAB: BannerOffer = { label: openTab, action: { kind: 'open-tab' } };

const PAUSED = warning('paused', text.paused, { label: text.resumeNode, action: { kind: 'resume' } });
const REMOVED = warning('removed', text.removed, { label: text.rejoin, action: { kind: 'rejoin' } });
const DISCARDED = info('discarded', text.discarded, {
  label: text.dismiss,
  action: { kind: 'dismiss-discarded' },
});

/** Banners for the ways in which the browser can block connections to other devices. */
const BLOCKED: Readonly<Record<NonNullable<PageView['blockedBy']>, Banner>> = {
  prompt: warning('network-prompt', text.networkPrompt),
  denied: warning('network-denied', text.networkDenied),
  'no-webrtc': warning('no-webrtc', text.noWebRtc),
};

const UPDATES: Readonly<Record<NonNullable<PageView['offline']['update']>, Banner>> = {
  version: info('new-version', text.newVersion, RELOAD),
  configuration: info('new-configuration', text.newConfiguration, RELOAD),
};

/** The banners to show, most serious first. States that the stage shows and offers to fix get no banner. */
export function bannersOf(view: PageView): Banner[] {
  if (hasEnded(view.phase)) return [...phaseBanners(view), ...exerciseBanners(view)];
  // Hide the quorum banner during a lesson, which explains its own faults.
  const isInLesson = view.lesson !== null && view.lesson.now.kind !== 'over';
  return [
    ...(view.paused && !isOnStage(view) ? [PAUSED] : []),
    ...phaseBanners(view).filter(({ id }) => !(isInLesson && id === 'no-quorum')),
    ...moduleBanners(view),
    ...spaceBanners(view),
    ...signalingBanners(view),
    ...(view.blockedBy === null ? [] : [BLOCKED[view.blockedBy]]),
    // Do not offer an update during a test or lesson, because the reload would end it.
    ...(view.offline.update === null || isInLesson || view.test?.report === null
      ? []
      : [UPDATES[view.offline.update]]),
    ...exerciseBanners(view),
  ];
}

/** Notable states that do not stop the cluster from working. They get a header indicator instead of a banner. */
export function marksOf(view: PageView): Banner[] {
  const { phase, status, signaling } = view;
  if (hasEnded(phase)) return [];
  const isObserver = phase === 'ready' && status.role === 'observer';
  return [
    ...(signaling.state === 'lost' ? [serverLost(view)] : []),
    ...(isObserver ? [info('observer', text.observer(status.members.length))] : []),
    ...(view.isReplaced ? [info('replaced', text.replaced)] : []),
    ...(view.wasDiscarded ? [DISCARDED] : []),
  ];
}

/** Whether this tab has a card on the stage, with a button to resume or restart it. Only members have one. */
function isOnStage({ status }: PageView): boolean {
  return status.members.some(({ id }) => id === status.memberId);
}

function phaseBanners(view: PageView): Banner[] {
  switch (view.phase) {
    case 'starting':
    case 'alone':
    case 'ready':
      return [];
    case 'joining':
      return [{ ...joining(view), isPassing: !view.isRefused }];
    case 'no-quorum':
      return isBrokenOnPurpose(view) ? [] : [{ ...quorumBanner(view), isPassing: true }];
    case 'stopped':
      return [stopped(view)];
    case 'crashed':
      if (view.isTakenOver === true) return [info('taken-over', text.takenOver, JOIN_AGAIN)];
      return isOnStage(view) ? [] : [warning('crashed', text.crashed(view.phaseDetail), RESTART)];
    case 'removed':
      return [REMOVED];
  }
}

function joining({ phaseDetail, isRefused, isSupplied, joinLink }: PageView): Banner {
  if (isRefused) return warning('joining', text.noRoom(phaseDetail));
  if (isSupplied) return info('joining', text.receiving(phaseDetail));
  // Warn if the link's letter case seems to have changed in transit, because its secret then matches no cluster.
  const fragment = parseFragment(new URL(joinLink).hash);
  const isDoubtful = fragment.kind === 'secret' && mayHaveLostItsCase(fragment.secret);
  return info('joining', isDoubtful ? text.doubtfulLink(phaseDetail) : text.joining(phaseDetail));
}

function stopped({ status, phaseDetail, stopCode }: PageView): Banner {
  const reason = status.stoppedReason ?? phaseDetail ?? text.unknownReason;
  if (stopCode === 'newer-version' || stopCode === 'newer-storage')
    return warning('outdated', text.outdated(reason), RELOAD);
  // Wiping is safe only if a majority of the voters has the data, not counting this member.
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const { length: left } = voters.filter(({ id, reachable }) => reachable && id !== status.memberId);
  const words =
    status.room === 'short'
      ? text.stoppedWithoutSpace(reason)
      : text.stopped(reason, 2 * left > voters.length);
  return { id: 'stopped', level: 'error', ...words, action: RELOAD };
}

/** Warns if this browser or another member's is running out of storage quota. */
function spaceBanners({ status: { room, fullMembers } }: PageView): Banner[] {
  if (room === 'short') return [warning('space', text.noSpace)];
  if (fullMembers !== undefined) return [warning('space-elsewhere', text.noSpaceElsewhere(fullMembers))];
  return room === 'low' ? [warning('space', text.littleSpace)] : [];
}

/** The errors of the user's module, and the changes that emptied its state or split its members. */
function moduleBanners({ algorithmFile: file, status, live, canReloadAll }: PageView): Banner[] {
  const reports = status.members.flatMap(({ id, name }) => {
    const report = live.nodes.find(({ memberId }) => memberId === id);
    const custom =
      report?.role === 'stopped' || report?.isRemembered === true ? undefined : report?.detail.custom;
    return custom === undefined ? [] : { id, name, ...custom };
  });
  const { instance } = reports.find(({ id }) => id === status.memberId) ?? reports[0] ?? {};
  if (file === undefined || instance === undefined) return [];
  const same = reports.filter((report) => report.instance === instance);
  const others = reports.flatMap((report) => (report.instance === instance ? [] : report.name));
  const error = same.find((report) => report.error !== null)?.error ?? null;
  const cause = same.find((report) => report.emptiedBy !== null)?.emptiedBy ?? null;
  const banners: Banner[] = [];
  // The ids include the error and the instance, so that closing a banner does not hide the next one.
  if (error !== null) {
    const names = same.flatMap((report) => (report.error === error ? report.name : []));
    banners.push({
      id: `module-error ${error}`,
      level: 'error',
      ...text.moduleError(names, error),
      action: null,
    });
  }
  if (others.length > 0) {
    const split = warning(
      'module-split',
      text.moduleDiffers(file, others),
      canReloadAll === true ? RELOAD_ALL : null,
    );
    banners.push({ ...split, isPassing: true });
  }
  if (cause !== null) banners.push(info(`module-emptied ${instance}`, text.moduleEmptied(file, cause)));
  return banners;
}

function exerciseBanners({ exercise }: PageView): Banner[] {
  if (exercise === undefined) return [];
  const { written, wrong } = exercise;
  return [
    wrong.length === 0
      ? info('exercise', text.ownRules(written))
      : warning('exercise', text.wrongRules(wrong)),
  ];
}

function signalingBanners(view: PageView): Banner[] {
  const { state, detail } = view.signaling;
  if (state === 'refused') return [warning('signaling-refused', text.signalingRefused(detail))];
  if (state === 'full') return [warning('cluster-full', text.clusterFull(detail))];
  // An unreachable signaling server may be why this tab cannot find the cluster.
  if (state === 'lost' && view.phase === 'joining')
    return [{ ...serverLost(view), isClosable: true, isPassing: true }];
  return [];
}

function serverLost({ phase, signaling: { detail, url } }: PageView): Banner {
  const isMember = phase === 'ready' || phase === 'no-quorum';
  // Mention the certificate if it is self-signed, because browsers report an untrusted one like an unreachable server.
  return hasOwnCertificate(url)
    ? warning('signaling-lost', text.certificateForgotten(detail, isMember), OPEN_TAB)
    : warning('signaling-lost', text.signalingLost(detail, isMember));
}

/** Whether the server must have generated its own certificate. Public authorities issue none for local host names. */
function hasOwnCertificate(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'wss:' && isLocalHost(hostname);
}

function info(id: string, words: text.Words, action: BannerOffer | null = null): Banner {
  return { id, level: 'info', ...words, action };
}

function warning(id: string, words: text.Words, action: BannerOffer | null = null): Banner {
  return { id, level: 'warning', ...words, action };
}
