import type { Asked, PageCommand } from '../model/commands.ts';

export interface Confirmation {
  title: string;
  text: string;
  confirmLabel: string;
}

export const startOver: Confirmation = {
  title: 'Start over in all tabs?',
  text:
    'All connected tabs, including those on other devices, will reload into a new, empty cluster, and ' +
    'the tour will restart. The old cluster’s data is kept, so save its link if you want to return.',
  confirmLabel: 'Yes, start over',
};

/** The question to ask before an action that cannot simply be undone. */
export function confirmationOf(command: PageCommand & { kind: Exclude<Asked, 'start-over'> }): Confirmation {
  switch (command.kind) {
    case 'promote':
      return {
        title: `Make ${command.name} a voter?`,
        text: 'It will count towards the majority in elections and commits.',
        confirmLabel: 'Yes, promote',
      };
    case 'remove':
      return {
        title: `Remove ${command.name} from the cluster?`,
        text: `${command.name} will leave the cluster, and its replica will no longer be usable. It can rejoin only as a new member.`,
        confirmLabel: 'Yes, remove',
      };
    case 'wipe':
      return {
        title: command.name === undefined ? 'Wipe this tab’s storage?' : `Wipe ${command.name}’s storage?`,
        text:
          'This permanently deletes its log, vote and identity, and the tab rejoins as a new member. The old ' +
          'member stays listed until it is removed. If this is the only replica, the data will be lost.',
        confirmLabel: 'Yes, wipe it',
      };
    case 'new-cluster':
      return {
        title: 'Leave and start a new cluster?',
        text:
          'This tab will start an empty cluster. The old one keeps running if a majority of its voters ' +
          'remains. Save its link if you want to return.',
        confirmLabel: 'Yes, leave',
      };
    case 'start-anew':
      return {
        title: 'Start anew from this tab’s data?',
        text:
          'This creates a new cluster from this tab’s replica. The latest writes may be missing, and writes ' +
          'with an unknown outcome may be included. Data that only other tabs have, or that they write later, ' +
          'stays in the old cluster. This tab’s old replica is kept, so save the old link if you want to ' +
          'return.',
        confirmLabel: 'Yes, start anew',
      };
  }
}
