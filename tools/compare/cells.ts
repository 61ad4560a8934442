import type { Cell } from './play/play.ts';

type Rooms = readonly (Cell['room'] | `${Cell['room']}+${NonNullable<Cell['mix']>}`)[];

/** The full product would take too long, so each condition lists the rooms in which it can make a difference. */
const MATRIX: Record<Cell['condition'], Partial<Record<Cell['load'], Rooms>>> = {
  calm: {
    light: ['two', 'guests', 'keeper', 'guests+old-leader', 'guests+new-leader'],
    autosave: ['two', 'guests'],
    import: ['two', 'learner', 'guests', 'keeper'],
  },
  'slow-phone': {
    light: ['guests'],
    autosave: ['two', 'three', 'learner', 'guests', 'keeper'],
    import: ['two', 'three', 'learner', 'guests', 'keeper', 'learner+old-leader', 'learner+new-leader'],
  },
  throttled: { light: ['learners'], autosave: ['learners'], import: ['learner', 'learners'] },
  distant: {
    light: ['two', 'guests'],
    autosave: ['three', 'learner'],
    import: ['two', 'three', 'learner', 'guests', 'keeper'],
  },
  'slow-leader': {
    autosave: ['two', 'learner'],
    import: ['two', 'learner', 'guests', 'keeper', 'three+old-leader', 'three+new-leader'],
  },
  office: { light: ['learner'], autosave: ['three', 'learner'], import: ['three', 'learner'] },
  stall: {
    light: ['two', 'three', 'guests', 'guests+old-leader', 'guests+new-leader'],
    autosave: ['three', 'guests'],
    import: ['three', 'learner'],
  },
  sleep: {
    light: ['two', 'three', 'guests', 'keeper'],
    autosave: ['three', 'learner'],
    import: ['three', 'learner', 'guests'],
  },
  reload: { light: ['two', 'guests'], autosave: ['three'], import: ['three', 'learner'] },
  'leader-closes': {
    light: ['three', 'guests', 'keeper', 'guests+old-leader', 'guests+new-leader'],
    autosave: ['three'],
    import: ['learner'],
  },
  'phone-is-needed': { autosave: ['three'], import: ['three'] },
  join: {
    light: ['two', 'learner'],
    autosave: ['three', 'learner'],
    import: ['two', 'learner', 'keeper', 'learner+old-leader', 'learner+new-leader'],
  },
  'phone-joins': { autosave: ['learner'], import: ['three', 'learner'] },
  'long-absence': { light: ['two'], import: ['two', 'three'] },
  'guest-offline': { light: ['guests', 'guests+old-leader', 'guests+new-leader'] },
  'guest-reloads-offline': { light: ['guests'] },
};

export const CELLS: readonly Cell[] = Object.entries(MATRIX).flatMap(([condition, loads]) =>
  Object.entries(loads).flatMap(([load, rooms]) =>
    rooms.map((name) => {
      const [room, mix] = name.split('+');
      return { load, room, mix, condition } as Cell;
    }),
  ),
);

export function nameOf({ load, room, mix, condition }: Cell): string {
  return `${load}/${mix === undefined ? room : `${room}+${mix}`}/${condition}`;
}
