import type { ClusterStatus, Diagnosis, Invitation } from '../../library/index.ts';
import type { PathKind } from '../../library/inspect.ts';
import type { MemberTarget } from './target.ts';

export type MemberRow = ClusterStatus['members'][number] & {
  readonly isSelf: boolean;
  readonly isLeader: boolean;
  readonly isExecutor: boolean;
  /** This tab's connection to the member, if it has one. */
  readonly link: Diagnosis['links'][number] | undefined;
};

export interface GuestRow {
  readonly id: string;
  readonly invitation: string;
  /** The path of each of the guest's tabs that this member serves. */
  readonly paths: readonly PathKind[];
  /** How many of its tabs other members serve. Only they know those paths. */
  readonly tabsElsewhere: number;
}

export function membersIn({ members, links, name, leader, actions }: Diagnosis): MemberRow[] {
  return members.map((member) => ({
    ...member,
    isSelf: member.name === name,
    isLeader: member.name === leader,
    isExecutor: member.name === actions?.executor?.name,
    link: links.find((link) => link.name === member.name),
  }));
}

export function guestsIn(target: MemberTarget, invitations: readonly Invitation[]): GuestRow[] {
  const served = target.servedTabs();
  return invitations.flatMap((invitation) =>
    invitation.guests.map(({ id, tabs }) => {
      const own = served.filter((tab) => tab.guest === id && tab.invitation === invitation.id);
      return {
        id,
        invitation: invitation.name ?? invitation.label ?? invitation.id,
        paths: own.map(({ path }) => path),
        tabsElsewhere: Math.max(0, tabs - own.length),
      };
    }),
  );
}
