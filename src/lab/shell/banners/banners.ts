import { isLocalHost, mayHaveLostItsCase, parseFragment } from '../../../tab/index.ts';
import { openTab } from '../../texts/actions.ts';
import { hasEnded, type PageView } from '../../model/view.ts';
import type { Banner, BannerOffer } from './banner.ts';
import { isBrokenOnPurpose, quorumBanner } from './quorum-banner.ts';
import * as text from '../../texts/banners.ts';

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
