import type { Json } from 'tabraft';
import { withActions, type ActionScope } from 'tabraft/actions';
import { createHooks } from 'tabraft/react';
import { z } from 'zod';

export const OPTIONS = {
  app: 'four-in-a-row',
  signaling: '/signaling',
  codec: 'json',
  quorum: 'dynamic',
} as const;
export const NEW_GAME = { players: ['', ''], cells: Array<number>(42).fill(-1), turn: 0, endsAt: null };
const TURN_MS = 60_000;

const schemas = {
  game: z.object({
    /** Keys of the presence, so that two tabs of one browser can play each other. */
    players: z.array(z.string()),
    /** Six rows of seven, from the top. -1 is empty. */
    cells: z.array(z.int()),
    turn: z.int(),
    endsAt: z.number().nullable().default(null),
  }),
  'people/': z.string(),
};
type Tx = ActionScope<Json, typeof schemas>;

export function winningCells(cells: number[]): number[] {
  const lineOf = (at: number, step: number): number[] => [0, 1, 2, 3].map((n) => at + n * step);
  const lines = cells.flatMap((_, at) =>
    (at % 7 < 3 ? [1, 7, 8] : at % 7 > 3 ? [6, 7] : [1, 6, 7, 8]).map((step) => lineOf(at, step)),
  );
  return (
    lines.find((line) => line.every((at) => cells[at] !== -1 && cells[at] === cells[line[0] ?? 0])) ?? []
  );
}

const read = async (tx: Tx) => (await tx.get('game'))?.value ?? NEW_GAME;

/** Writes the game, and starts the turn's timer. It runs from the first move to the last. */
function startTurn(tx: Tx, game: z.output<typeof schemas.game>): void {
  const isRunning =
    game.cells.includes(0) && game.cells.includes(-1) && winningCells(game.cells).length === 0;
  const endsAt = isRunning ? tx.now + TURN_MS : null;
  tx.put('game', { ...game, endsAt });
  if (endsAt === null) tx.cancel('turn');
  else tx.schedule('turn', { action: 'pass', at: endsAt });
}

const actions = {
  async sit(tx: Tx, side: number, player: string, previous: string) {
    const game = await read(tx);
    if (game.players[side] !== previous) throw new Error('Somebody else has taken this side.');
    startTurn(tx, { ...game, players: game.players.with(side, player) });
  },
  async drop(tx: Tx, column: number, player: string) {
    const game = await read(tx);
    const at = game.cells.findLastIndex((cell, index) => index % 7 === column && cell === -1);
    if (game.players[game.turn] !== player || winningCells(game.cells).length > 0)
      throw new Error('It is not your turn.');
    if (at === -1) throw new Error('This column is full.');
    startTurn(tx, { ...game, cells: game.cells.with(at, game.turn), turn: 1 - game.turn });
  },
  async pass(tx: Tx) {
    const game = await read(tx);
    startTurn(tx, { ...game, turn: 1 - game.turn });
  },
  async playAgain(tx: Tx) {
    const { players, endsAt } = await read(tx);
    if (endsAt === null) startTurn(tx, { ...NEW_GAME, players });
  },
};

export const {
  ClusterProvider,
  useAction,
  useCluster,
  useCountdown,
  usePredictedKey,
  usePresence,
  useStatus,
} = createHooks({
  options: { ...OPTIONS, schemas },
  actions: (room) => withActions(room, { version: 1, actions }),
});
