import {
  NEW_GAME,
  useAction,
  useCluster,
  useCountdown,
  usePredictedKey,
  usePresence,
  useStatus,
  winningCells,
} from './game.ts';

const COLOURS = ['Red', 'Yellow'];

export function Room({ name }: { name: string }) {
  const room = useCluster();
  const { message, hasQuorum } = useStatus();
  const { entries: people, key: me } = usePresence('people', name);
  const { value: game = NEW_GAME, pending } = usePredictedKey('game');
  const leftMs = useCountdown(game.endsAt);
  const sit = useAction('sit');
  const drop = useAction('drop');
  const playAgain = useAction('playAgain');
  const problem = sit.error ?? drop.error ?? playAgain.error;
  const nameOf = (key?: string) => people.find((person) => person.key === key)?.value;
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
            onClick={() => void sit.run(side, me, game.players[side] ?? '')}
          >
            {nameOf(game.players[side]) ?? `Play ${colour}`}
          </button>
        ))}
      </nav>
      <p role="status">
        {message ?? result ?? (isMyTurn ? 'Your turn.' : `${COLOURS[game.turn]} moves next.`)}
      </p>
      <p role="timer">{leftMs !== null && `The turn passes in ${leftMs / 1000} s.`}</p>
      <div className="board" aria-busy={pending}>
        {[0, 1, 2, 3, 4, 5, 6].map((column) => (
          <button
            key={column}
            aria-label={`Column ${column + 1}`}
            aria-disabled={!isMyTurn}
            onClick={() => isMyTurn && void drop.run(column, me)}
          >
            {game.cells.map(
              (cell, at) =>
                at % 7 === column && <i key={at} className={COLOURS[cell]} data-won={won.includes(at)} />,
            )}
          </button>
        ))}
      </div>
      {problem && <p role="alert">{problem.message}</p>}
      <p>Watching: {spectators.join(', ') || 'nobody'}</p>
      <label>
        Invitation <input readOnly value={location.href} onFocus={({ target }) => target.select()} />
      </label>
      <nav>
        {result !== null && <button onClick={() => void playAgain.run()}>Play again</button>}
        <button onClick={leave}>Leave</button>
      </nav>
    </>
  );
}
