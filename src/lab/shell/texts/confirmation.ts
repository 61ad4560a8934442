import type { Asked, PageCommand } from '../../common/action.ts';

export interface Confirmation {
  title: string;
  text: string;
  confirmLabel: string;
}

export const startOver: Confirmation = {
  title: 'Start over in all tabs?',
  text: 'All connected tabs, including those on other devices, reload and form a new cluster without data or faults. The tour starts again. The old cluster stays stored, so keep its link if you want to return to it.',
  confirmLabel: 'Yes, start over',
};

/** The question to ask before an action that cannot simply be undone. */
export function confirmationOf(command: PageCommand & { kind: Exclude<Asked, 'start-over'> }): Confirmation {
  switch (command.kind) {
    case 'promote':
      return {
        title: `Make ${command.name} a voter?`,
        text: 'From then on its vote and its copy count for the majority.',
        confirmLabel: 'Yes, promote',
      };
    case 'remove':
      return {
        title: `Remove ${command.name} from the cluster?`,
        text: `${command.name} no longer takes part, and its copy of the data becomes useless. It can come back only as a new member.`,
        confirmLabel: 'Yes, remove',
      };
    case 'wipe':
      return {
        title:
          command.name === undefined ? 'Wipe this tab’s storage?' : `Wipe the storage of ${command.name}?`,
        text: 'Its log, its vote and its identity are deleted for good, and the tab joins again as a new member. The old one stays in the member list until it is removed. If it holds the only copy, the data is gone.',
        confirmLabel: 'Yes, wipe it',
      };
    case 'new-cluster':
      return {
        title: 'Leave for a new cluster?',
        text: 'This tab starts an empty cluster of its own. The old one continues if a majority of its voters remains. Keep its link if you want to come back.',
        confirmLabel: 'Yes, leave',
      };
    case 'start-anew':
      return {
        title: 'Start anew from this tab’s data?',
        text: 'This tab founds a new cluster with the data that it holds now. That is one tab’s view: the newest writes may be missing, and a write whose outcome was unknown may be there. What other tabs still have or write later stays in the old cluster. This tab’s old member stays stored: keep the old link if you may want to return to it.',
        confirmLabel: 'Yes, start anew',
      };
  }
}
