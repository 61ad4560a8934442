import { useEffect, useState, type FocusEvent } from 'react';
import { cellsOfColumn, COLUMNS, EMPTY, winningCells } from './board.ts';
import {
  NEW_GAME,
  otherSide,
  useActions,
  useCluster,
  useCountdown,
  useKey,
  usePredictedKey,
  usePresence,
  useStatus,
  type Game,
} from './game.ts';
import { Recovery } from './recovery.tsx';
import { Side } from './side.tsx';

const COLOURS = ['Red', 'Yellow'];
const LEAVE =
  'Leave this room? If others stay, it is removed from this browser, and you need its invitation to return.';

export function Room({ name }: { name: string }) {
  const room = useCluster();
  const { message, hasQuorum } = useStatus();
  // Each open tab has an entry with its name. The entry goes when the tab does. A keeper is no spectator.
  const ownName = room.self.isKeeper ? undefined : name;
  const { entries: people, key: me, loaded: knowsPeople } = usePresence('people', ownName);
  // This also shows our own move, before the other tabs have confirmed it.
  // After a reload, it first has this tab's own copy, which is `stale`.
  const { value: game = NEW_GAME, pending, stale } = usePredictedKey('game');
  const leftMs = useCountdown(game.endsAt);
  const actions = useActions();

  // An error ends when the game moves on, or when an outage ends.
  const [problem, setProblem] = useState<Error | null>(null);
  const confirmed = useKey('game').value ?? NEW_GAME;
  const position = [confirmed.turn, confirmed.players, confirmed.cells].join();
  useEffect(() => setProblem(null), [position, hasQuorum]);

  const result = resultOf(game);
  const isMyTurn = hasQuorum && result === null && game.players[game.turn] === me;
  const nextMove = isMyTurn ? 'Your turn.' : `${COLOURS[game.turn]} moves next.`;
  const spectators = people.filter(({ key }) => !game.players.includes(key)).map(({ value }) => value);

  function attempt(action: Promise<unknown>) {
    setProblem(null);
    action.catch(setProblem);
  }

  function takeSide(side: number) {
    attempt(actions.run('sit', side, me, game.players[side] ?? ''));
  }

  function dropDisc(column: number) {
    if (isMyTurn) attempt(actions.run('drop', column, me));
  }

  async function leave() {
    if (!confirm(LEAVE)) return;
    try {
      await room.leave();
    } catch {
      // The other tabs could not take over. This one has closed all the same, and keeps its copy for them.
    }
    location.hash = 'lobby';
  }

  return (
    <>
      <nav>
        {COLOURS.map((colour, side) => (
          <Side
            key={colour}
            colour={colour}
            player={game.players[side] ?? ''}
            me={me}
            playerName={people.find(({ key }) => key === game.players[side])?.value}
            maySit={knowsPeople && !game.players.includes(me)}
            onSit={() => takeSide(side)}
          />
        ))}
      </nav>
      <p role="status">{message ?? result ?? nextMove}</p>
      <Recovery room={room} />
      <p role="timer">{leftMs !== null && clockText(leftMs, hasQuorum)}</p>
      <Board cells={game.cells} isPending={pending || stale} isMyTurn={isMyTurn} onDrop={dropDisc} />
      {problem && <p role="alert">{problem.message}</p>}
      <p>Watching: {spectators.join(', ') || 'nobody'}</p>
      <label>
        Invitation <input readOnly value={new URL(room.invitation, location.href).href} onFocus={selectAll} />
      </label>
      <nav>
        {result !== null && <button onClick={() => attempt(actions.run('playAgain'))}>Play again</button>}
        <button onClick={() => void leave()}>Leave</button>
      </nav>
    </>
  );
}

interface BoardProps {
  cells: number[];
  isPending: boolean;
  isMyTurn: boolean;
  onDrop: (column: number) => void;
}

function Board({ cells, isPending, isMyTurn, onDrop }: BoardProps) {
  const columns = Array.from({ length: COLUMNS }, (_, column) => column);
  const won = winningCells(cells);
  return (
    <div className="board" aria-busy={isPending}>
      {columns.map((column) => (
        <button
          key={column}
          aria-label={`Column ${column + 1}`}
          aria-disabled={!isMyTurn}
          onClick={() => onDrop(column)}
        >
          {cellsOfColumn(column).map((index) => (
            <i key={index} className={COLOURS[cells[index] ?? EMPTY]} data-won={won.includes(index)} />
          ))}
        </button>
      ))}
    </div>
  );
}

function clockText(leftMs: number, isRunning: boolean): string {
  return isRunning ? `The turn ends in ${leftMs / 1000} s.` : 'The clock is stopped.';
}

/** Null: the game goes on. */
function resultOf({ cells, turn }: Game): string | null {
  // The winner has made the last move, so the turn is the other side's.
  if (winningCells(cells).length > 0) return `${COLOURS[otherSide(turn)]} wins!`;
  return cells.includes(EMPTY) ? null : 'A draw.';
}

function selectAll(event: FocusEvent<HTMLInputElement>) {
  event.target.select();
}
