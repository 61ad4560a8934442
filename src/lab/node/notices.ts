import type { MemberId } from '../../core/common/ids.ts';
import type { DriverEvent } from '../../node/driver/driver.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';

/**
 * The fallback name, used when a joining node hears from the leader before it knows any names. It avoids "A member",
 * which could be misread as member A.
 */
const UNNAMED = 'One of the members';
/** The events that could be mistaken for those of a user's algorithm. */
const OF_RAFT = new Set<DriverEvent['kind']>(['leader', 'role', 'snapshot', 'quorum-lost', 'transfer']);

/** Describes an event for the user. Returns null for events that appear only in traces. */
export function describeEvent(
  event: DriverEvent,
  nameOf: (id: MemberId) => string | null,
  hasModule = false,
): NodeNotice | null {
  const source = hasModule && OF_RAFT.has(event.kind) ? 'Built-in Raft: ' : '';
  const info = (text: string): NodeNotice => ({ level: 'info', text: source + text });
  const warning = (text: string): NodeNotice => ({ level: 'warning', text: source + text });
  switch (event.kind) {
    case 'leader':
      return event.leader === null
        ? warning(`No leader is known in term ${event.term}.`)
        : info(`${nameOf(event.leader) ?? UNNAMED} is the leader in term ${event.term}.`);
    case 'role':
      return event.role === 'candidate' ? info(`This tab started an election in term ${event.term}.`) : null;
    case 'configuration': {
      const members = event.configuration.members.map(({ name, kind }) =>
        kind === 'voter' ? name : `${name} (learner)`,
      );
      const change = event.configuration.outgoing === null ? '' : ' (joint consensus)';
      return info(`Members are now ${members.join(', ')}${change}.`);
    }
    case 'snapshot':
      return event.origin === 'taken'
        ? null
        : info(`This tab installed a snapshot up to entry ${event.index}.`);
    case 'quorum-lost':
      return warning('This tab stepped down because it cannot reach a majority.');
    case 'transfer': {
      const to = nameOf(event.to) ?? UNNAMED;
      if (event.outcome === 'begun') return info(`Transferring leadership to ${to}.`);
      return event.outcome === 'done'
        ? info(`${to} took over as leader.`)
        : warning(`The leadership transfer to ${to} failed.`);
    }
    case 'removed':
      return warning('This member was removed from the cluster.');
    case 'gap':
      return warning(`This tab slept for ${(event.gapMs / 1000).toFixed(1)} s.`);
    case 'paused':
      return info('This node is paused.');
    case 'resumed':
      return info('This node resumed.');
    case 'overflow':
      return warning(`Dropped ${event.what} because the queue is full.`);
    case 'close-failed':
      return warning(`Could not close the storage: ${event.reason}`);
    case 'vote':
    case 'truncate':
    case 'refused':
      return null;
  }
}
