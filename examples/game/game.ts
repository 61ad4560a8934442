import type { Json } from 'tabraft';
import { withActions, type ActionScope } from 'tabraft/actions';
import { createHooks } from 'tabraft/react';
import { z } from 'zod';
import { EMPTY, EMPTY_BOARD, landingCell, winningCells } from './board.ts';

export const OPTIONS = {
  app: 'four-in-a-row',
  signaling: '/signaling',
  codec: 'json',
  // The votes follow the tabs that are open, so a game goes on after its host has left.
  quorum: 'dynamic',
} as const;

const TURN_MS = 60_000;
/** At most this much of an outage counts against a turn. */
const TICK_MS = 1000;

const GameSchema = z.object({
  /** The player of each side, as a key of the presence. So two tabs of one browser can play each other. */
  players: z.array(z.string()),
  cells: z.array(z.int()),
  /** The side that moves next. */
  turn: z.int(),
  /** When the turn passes to the other side. Null: the game has not begun, or is over. */
  endsAt: z.number().nullable().default(null),
});

export type Game = z.output<typeof GameSchema>;

export const NEW_GAME: Game = { players: ['', ''], cells: EMPTY_BOARD, turn: 0, endsAt: null };

const schemas = { game: GameSchema, 'people/': z.string() };

type Tx = ActionScope<Json, typeof schemas>;

export function otherSide(side: number): number {
  return 1 - side;
}

async function readGame(tx: Tx): Promise<Game> {
  const entry = await tx.get('game');
  return entry?.value ?? NEW_GAME;
}

/** Writes the game, and starts the turn's clock. The clock runs from the first move to the last. */
function startTurn(tx: Tx, game: Game): void {
  const hasBegun = game.cells.some((cell) => cell !== EMPTY);
  const isOver = !game.cells.includes(EMPTY) || winningCells(game.cells).length > 0;
  if (hasBegun && !isOver) {
    runClock(tx, game, tx.now + TURN_MS);
  } else {
    tx.put('game', { ...game, endsAt: null });
    tx.cancel('turn');
  }
}

function runClock(tx: Tx, game: Game, endsAt: number): void {
  tx.put('game', { ...game, endsAt });
  tx.schedule('turn', { action: 'pass', at: endsAt });
  tx.schedule('tick', { action: 'tick', at: tx.now + TICK_MS });
}

// Actions run one after the other, in one tab. So each can check the rules, and then write.
const actions = {
  /** `previous` is the player whom the caller has seen on that side. Of two who sit down at once, one gets an error. */
  async sit(tx: Tx, side: number, player: string, previous: string) {
    const game = await readGame(tx);
    if (game.players.includes(player)) throw new Error('You already have a side.');
    if (game.players[side] !== previous) throw new Error('Another player has taken this side.');
    if (previous !== '' && (await tx.get(previous)) !== null) throw new Error('This side’s player is back.');
    startTurn(tx, { ...game, players: game.players.with(side, player) });
  },

  async drop(tx: Tx, column: number, player: string) {
    const game = await readGame(tx);
    const isWon = winningCells(game.cells).length > 0;
    if (isWon || game.players[game.turn] !== player) throw new Error('It is not your turn.');
    const cell = landingCell(game.cells, column);
    if (cell === undefined) throw new Error('This column is full.');
    startTurn(tx, { ...game, cells: game.cells.with(cell, game.turn), turn: otherSide(game.turn) });
  },

  /** No timer fires during an outage, and no player can move. So the turn gets back the time by which a tick is late. */
  async tick(tx: Tx) {
    const game = await readGame(tx);
    const lateMs = tx.now - tx.arrivedAt;
    if (game.endsAt !== null) runClock(tx, game, game.endsAt + lateMs);
  },

  /** The turn's timer runs this. */
  async pass(tx: Tx) {
    const game = await readGame(tx);
    startTurn(tx, { ...game, turn: otherSide(game.turn) });
  },

  async playAgain(tx: Tx) {
    const { players, endsAt } = await readGame(tx);
    // Another player may have started the next game already.
    if (endsAt === null) startTurn(tx, { ...NEW_GAME, players });
  },
};

export const {
  ClusterProvider,
  useActions,
  useCluster,
  useCountdown,
  useKey,
  usePredictedKey,
  usePresence,
  useStatus,
} = createHooks({
  options: { ...OPTIONS, schemas },
  actions: (room) => withActions(room, { version: 3, actions }),
});
