import { useState } from 'react';
import { useCluster, useKey, usePresence, useStatus } from 'tabraft/react';

const COLOURS = ['Red', 'Yellow'];
/** `players` are keys of the presence. `cells` has six rows of seven, from the top. -1 is empty. */
const NEW_GAME = { players: ['', ''], cells: Array<number>(42).fill(-1), turn: 0 };
type Game = typeof NEW_GAME;

function winningCells(cells: number[]): number[] {
  const lineOf = (at: number, step: number): number[] => [0, 1, 2, 3].map((n) => at + n * step);
  const lines = cells.flatMap((_, at) =>
    (at % 7 < 3 ? [1, 7, 8] : at % 7 > 3 ? [6, 7] : [1, 6, 7, 8]).map((step) => lineOf(at, step)),
  );
  return (
    lines.find((line) => line.every((at) => cells[at] !== -1 && cells[at] === cells[line[0] ?? 0])) ?? []
  );
}

export function Room({ name }: { name: string }) {
  const room = useCluster<Game>();
  const { message, hasQuorum } = useStatus();
  const { entries: people, key: me } = usePresence('people', name);
  const { value: game = NEW_GAME } = useKey<Game>('game');
  const [problem, setProblem] = useState('');
  const nameOf = (key?: string) => people.find((person) => person.key === key)?.value;
  const change = (next: (now: Game) => Game) =>
    void room
      .update('game', (now = NEW_GAME) => next(now))
      .then(
        () => setProblem(''),
        (error: unknown) => setProblem(String(error)),
      );
  const sit = (side: number) =>
    change((now) =>
      now.players[side] === game.players[side] ? { ...now, players: now.players.with(side, me) } : now,
    );
  const drop = (column: number) =>
    change((now) => {
      const at = now.cells.findLastIndex((cell, index) => index % 7 === column && cell === -1);
      if (now.players[now.turn] !== me || at === -1 || winningCells(now.cells).length > 0) return now;
      return { ...now, cells: now.cells.with(at, now.turn), turn: 1 - now.turn };
    });
  const leave = () =>
    void room
      .leave()
      .catch(() => undefined)
      .then(() => (location.hash = ''));

  const won = winningCells(game.cells);
  const result =
    won.length > 0 ? `${COLOURS[1 - game.turn]} wins!` : game.cells.includes(-1) ? null : 'A draw.';
  const isMyTurn = hasQuorum && result === null && game.players[game.turn] === me;
  const spectators = people.filter(({ key }) => !game.players.includes(key)).map(({ value }) => value);
  return (
    <>
      <nav>
        {COLOURS.map((colour, side) => (
          <button
            key={colour}
            className={colour}
            disabled={nameOf(game.players[side]) !== undefined}
            onClick={() => sit(side)}
          >
            {nameOf(game.players[side]) ?? `Play ${colour}`}
          </button>
        ))}
      </nav>
      <p role="status">
        {message ?? (problem || (result ?? (isMyTurn ? 'Your turn.' : `${COLOURS[game.turn]} moves next.`)))}
      </p>
      <div className="board">
        {[0, 1, 2, 3, 4, 5, 6].map((column) => (
          <button
            key={column}
            aria-label={`Column ${column + 1}`}
            aria-disabled={!isMyTurn}
            onClick={() => isMyTurn && drop(column)}
          >
            {game.cells.map(
              (cell, at) =>
                at % 7 === column && <i key={at} className={COLOURS[cell]} data-won={won.includes(at)} />,
            )}
          </button>
        ))}
      </div>
      <p>Watching: {spectators.join(', ') || 'nobody'}</p>
      <label>
        Invitation <input readOnly value={location.href} onFocus={({ target }) => target.select()} />
      </label>
      <nav>
        {result !== null && (
          <button onClick={() => change(({ players }) => ({ ...NEW_GAME, players }))}>Play again</button>
        )}
        <button onClick={leave}>Leave</button>
      </nav>
    </>
  );
}
