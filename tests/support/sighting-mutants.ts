import { Sightings } from '../../src/rooms/library/guests/server/sightings.ts';
import { Lineage } from '../../src/rooms/library/successors/lineage.ts';
import { patch, type TabMutant } from '../sim/scenarios/tabs/patch.ts';

/** Bugs in the evidence of a fork that guests carry. `breaks` is the message of the assertion that fails. */
export const SIGHTING_MUTANTS = {
  ignored: {
    name: 'ignores-sighting',
    bug: 'an abandoned room serves a guest of its successor, and reports nothing',
    breaks: 'the fork is reported',
    patchTabs: patch(Sightings.prototype, 'examine', () => () => Promise.resolve()),
  },
  replayed: {
    name: 'sighting-undoes-dismissal',
    bug: 'a sighting from before a dismissal reports the fork again',
    breaks: 'no fork is reported',
    patchTabs: patch(Lineage.prototype, 'reportSighting', (_, lineage) => () => {
      lineage.reportFork('started-anew');
    }),
  },
} as const satisfies Record<string, TabMutant>;
