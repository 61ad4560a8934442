import type { Algorithm } from '../../../api.ts';
import { labelsOf, type LabelOf } from '../../../common/entry-label.ts';
import type { Moment } from '../../../common/playback/moments.ts';
import type { ClientCall, Picture } from '../../../view.ts';
import type { Figure } from '../figures.ts';
import type { Choice } from './choice.ts';
import { namedIn, type Named } from '../../texts/ring/named.ts';

interface Given {
  readonly picture: Picture;
  readonly moment: Moment;
  readonly figures: readonly Figure[];
  /** The shown time. Infinity: the present. */
  readonly until: number;
  readonly sentence: string;
  readonly choice: Choice;
}

/** What the parts of the diagram draw. */
export interface Sight extends Given {
  readonly algorithm: Algorithm;
  readonly named: Named;
  /** As they were at the shown time. */
  readonly calls: readonly ClientCall[];
  /** The running leader of the highest term. */
  readonly leader: Figure | null;
  readonly labelOf: LabelOf;
}

export function sightOf(given: Given): Sight {
  const { picture, figures, until, sentence, choice } = given;
  const calls = (picture.live.calls ?? []).flatMap((call): ClientCall[] => {
    if (call.askedAt > until) return [];
    return (call.answer?.at ?? 0) > until ? [{ ...call, answer: null }] : [call];
  });
  const named = namedIn(
    sentence,
    figures.map(({ name }) => name),
  );
  const setup = picture.simulated?.setup;
  const busyWith = setup?.kind === 'free' ? setup.load : setup?.kind === 'seed' ? setup.algorithm : null;
  const inUse = named.algorithm ?? calls.at(-1)?.algorithm ?? (busyWith === 'abd' ? 'abd' : 'raft');
  const leaders = figures.filter(({ role }) => role === 'leader');
  const [leader = null] = leaders.sort((one, other) => (other.live?.term ?? 0) - (one.live?.term ?? 0));
  return {
    ...given,
    algorithm: choice.algorithmFor(inUse),
    named,
    calls,
    leader,
    labelOf: labelsOf(picture.live.entries),
  };
}

/** The cells of all rows, and the line above them. */
export interface Cells {
  readonly heading: unknown;
  of(figure: Figure): unknown;
}
