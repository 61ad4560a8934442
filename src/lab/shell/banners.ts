import { isLocalHost, mayHaveLostItsCase, parseFragment } from '../../cluster/extend.ts';
import { openTab } from '../common/texts/actions.ts';
import { hasEnded, type PageView } from '../view.ts';
import type { Banner, Offer } from './banner.ts';
import { quorumBanner } from './quorum-banner.ts';
import * as text from './texts/banners.ts';

const FEW_TABS = ['alone', 'one-voter'];
const RELOAD: Offer = { label: text.reload, action: { kind: 'reload' } };

const PAUSED = warning('paused', text.paused, { label: text.resumeNode, action: { kind: 'resume' } });
const REMOVED = warning('removed', text.removed, { label: text.rejoin, action: { kind: 'rejoin' } });
const DISCARDED = info('discarded', text.discarded, {
  label: text.dismiss,
  action: { kind: 'dismiss-discarded' },
});

/** The browser keeps this page from tabs on other devices. */
const BLOCKED: Readonly<Record<NonNullable<PageView['blockedBy']>, Banner>> = {
  prompt: warning('network-prompt', text.networkPrompt),
  denied: warning('network-denied', text.networkDenied),
  'no-webrtc': warning('no-webrtc', text.noWebRtc),
};

const UPDATES: Readonly<Record<NonNullable<PageView['offline']['update']>, Banner>> = {
  version: info('new-version', text.newVersion, RELOAD),
  configuration: info('new-configuration', text.newConfiguration, RELOAD),
};

/** What the person at this place of the page should know and could do about it, the most serious first. */
export function bannersOf(view: PageView, place = ''): Banner[] {
  const banners = allBanners(view);
  // The lessons say themselves how many tabs are missing, and have a button that opens one.
  return place === 'lessons' ? banners.filter(({ id }) => !FEW_TABS.includes(id)) : banners;
}

function allBanners(view: PageView): Banner[] {
  if (hasEnded(view.phase)) return phaseBanners(view);
  // The lesson itself explains what it has broken.
  const isInLesson = view.lesson !== null && view.lesson.now.kind !== 'over';
  return [
    ...(view.paused && !isInLesson ? [PAUSED] : []),
    ...phaseBanners(view).filter(({ id }) => !(isInLesson && id === 'no-quorum')),
    ...spaceBanners(view),
    ...(view.isReplaced ? [info('replaced', text.replaced)] : []),
    ...(view.wasDiscarded ? [DISCARDED] : []),
    ...signalingBanners(view),
    ...(view.blockedBy === null ? [] : [BLOCKED[view.blockedBy]]),
    // A reload would end a test or a lesson.
    ...(view.offline.update === null || isInLesson || view.test?.report === null
      ? []
      : [UPDATES[view.offline.update]]),
  ];
}

function phaseBanners(view: PageView): Banner[] {
  const { phaseDetail, status } = view;
  switch (view.phase) {
    case 'starting':
      return [info('starting', text.starting(phaseDetail))];
    case 'joining':
      return [joining(view)];
    case 'alone':
      return [alone(view)];
    case 'no-quorum':
      return [quorumBanner(view)];
    case 'stopped':
      return [stopped(view)];
    case 'crashed':
      return [
        warning('crashed', text.crashed(phaseDetail), {
          label: text.restartNode,
          action: { kind: 'restart' },
        }),
      ];
    case 'removed':
      return [REMOVED];
    case 'ready':
      return status.role === 'observer'
        ? [info('observer', text.observer(status.members.length))]
        : oneVoter(view);
  }
}

function joining({ phaseDetail, isRefused, isSupplied, joinLink }: PageView): Banner {
  if (isRefused) return warning('joining', text.noRoom(phaseDetail));
  if (isSupplied) return info('joining', text.receiving(phaseDetail));
  // The secret of a link that lost its case is that of another cluster, which nobody has.
  const fragment = parseFragment(new URL(joinLink).hash);
  const isDoubtful = fragment.kind === 'secret' && mayHaveLostItsCase(fragment.secret);
  return info('joining', isDoubtful ? text.doubtfulLink(phaseDetail) : text.joining(phaseDetail));
}

function stopped({ status, phaseDetail, stopCode }: PageView): Banner {
  const reason = status.stoppedReason ?? phaseDetail ?? text.unknownReason;
  if (stopCode === 'newer-version') return warning('outdated', text.outdated(reason), RELOAD);
  // Wiping loses nothing only if a majority of the voters has the data without this one.
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  const { length: left } = voters.filter(({ id, reachable }) => reachable && id !== status.memberId);
  const words =
    status.room === 'short'
      ? text.stoppedWithoutSpace(reason)
      : text.stopped(reason, 2 * left > voters.length);
  return { id: 'stopped', level: 'error', ...words, action: RELOAD };
}

function alone({ targetVoters }: PageView): Banner {
  return info('alone', text.alone(targetVoters), tabOffer(text.openSecond));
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
  return [
    info('one-voter', text.oneVoter(isOwn ? null : voter.name, targetVoters), tabOffer(text.openThird)),
  ];
}

/** This browser or that of another member has little space left for this site. */
function spaceBanners({ status: { room, fullMembers } }: PageView): Banner[] {
  if (room === 'short') return [warning('space', text.noSpace)];
  if (fullMembers !== undefined) return [warning('space-elsewhere', text.noSpaceElsewhere(fullMembers))];
  return room === 'low' ? [warning('space', text.littleSpace)] : [];
}

function signalingBanners({ phase, signaling: { state, detail, url } }: PageView): Banner[] {
  if (state === 'refused') return [warning('signaling-refused', text.signalingRefused(detail))];
  if (state === 'full') return [warning('cluster-full', text.clusterFull(detail))];
  if (state !== 'lost') return [];
  const isMember = phase === 'ready' || phase === 'no-quorum';
  // A certificate that the browser no longer takes looks like a lost server. The browser does not tell them apart.
  const banner = hasOwnCertificate(url)
    ? warning('signaling-lost', text.certificateForgotten(detail, isMember), tabOffer(openTab))
    : warning('signaling-lost', text.signalingLost(detail, isMember));
  return [{ ...banner, isClosable: true }];
}

/** No public authority confirms a name of a local network, so its server has made its own certificate. */
function hasOwnCertificate(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'wss:' && isLocalHost(hostname);
}

function tabOffer(label: string): Offer {
  return { label, action: { kind: 'open-tab' } };
}

function info(id: string, words: text.Words, action: Offer | null = null): Banner {
  return { id, level: 'info', ...words, action };
}

function warning(id: string, words: text.Words, action: Offer | null = null): Banner {
  return { id, level: 'warning', ...words, action };
}
