import { openGuest } from '../../../src/rooms/library/guest.ts';
import { openCluster, type Cluster } from '../../../src/rooms/library/index.ts';
import { timeJobs, type Timing } from './job.ts';
import { REACT_JOBS } from './react-jobs.ts';
import { actionsOf, GUEST_JOBS, MEMBER_JOBS, type Subject } from './room-jobs.ts';

declare global {
  interface Window {
    interfaces: typeof api;
  }
}

const OPTIONS = { app: 'interfaces', signaling: '/signaling' };

let member: Subject<Cluster> | null = null;

const api = {
  /** Joins the room, or creates one if `invitation` is empty. Resolves with the room's member link. */
  async join(invitation: string): Promise<string> {
    const room = await openCluster({ ...OPTIONS, invitation });
    member = { room, actions: actionsOf(room) };
    await room.ready();
    return room.invitation;
  },
  voters: (): number => theMember().room.status.members.filter(({ kind }) => kind === 'voter').length,
  invite: (): Promise<string> => theMember().room.invite({ read: [''], actions: ['write', 'schedule'] }),
  asMember: (scale: number): Promise<Timing[]> => timeJobs(MEMBER_JOBS, theMember(), scale),
  inReact: (scale: number): Promise<Timing[]> => timeJobs(REACT_JOBS, theMember(), scale),
  async asGuest(invitation: string, scale: number): Promise<Timing[]> {
    const timings: Timing[] = [];
    for (const job of GUEST_JOBS) {
      const room = await openGuest({ ...OPTIONS, invitation });
      await room.ready();
      timings.push(...(await timeJobs([job], { room, actions: actionsOf(room) }, scale)));
      await room.close();
    }
    return timings;
  },
};

window.interfaces = api;

function theMember(): Subject<Cluster> {
  if (member === null) throw new Error('This tab is not a member.');
  return member;
}
