import { openGuest } from '../../../src/rooms/library/guest.ts';
import { openCluster, type Cluster } from '../../../src/rooms/library/index.ts';
import { nextTo, timeJobs, type Timing } from './job.ts';
import { REACT_JOBS } from './react-jobs.ts';
import { actionsOf, GUEST_JOBS, MEMBER_JOBS, PLAIN_JOBS, subjectOf } from './room-jobs.ts';

declare global {
  interface Window {
    interfaces: typeof api;
  }
}

const OPTIONS = { app: 'interfaces', signaling: '/signaling' };

let joined: Cluster | null = null;

const api = {
  /** Joins the room, or creates one if `invitation` is empty. Resolves with the room's member link. */
  async join(invitation: string, hasActions: boolean): Promise<string> {
    const room = await openCluster({ ...OPTIONS, invitation });
    joined = room;
    if (hasActions) actionsOf(room);
    await room.ready();
    return room.invitation;
  },
  voters: (): number => theRoom().status.members.filter(({ kind }) => kind === 'voter').length,
  invite: (): Promise<string> => theRoom().invite({ read: [''], actions: ['write', 'schedule'] }),
  withoutActions: (scale: number): Promise<Timing[]> => timeJobs(PLAIN_JOBS, { room: theRoom() }, scale),
  asMember: (scale: number): Promise<Timing[]> => timeJobs(MEMBER_JOBS, subjectOf(theRoom()), scale),
  inReact: (scale: number): Promise<Timing[]> => timeJobs(REACT_JOBS, subjectOf(theRoom()), scale),
  async asGuest(invitation: string, scale: number): Promise<Timing[]> {
    const timings: Timing[] = [];
    for (const job of nextTo('member', GUEST_JOBS)) {
      const room = await openGuest({ ...OPTIONS, invitation });
      await room.ready();
      timings.push(...(await timeJobs([job], subjectOf(room), scale)));
      await room.close();
    }
    return timings;
  },
};

window.interfaces = api;

function theRoom(): Cluster {
  if (joined === null) throw new Error('This tab is not a member.');
  return joined;
}
