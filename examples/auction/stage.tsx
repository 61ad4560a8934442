import { useState, type ComponentProps } from 'react';
import { auction, COUNTDOWN_MS, FIRST, LOTS, REACTIONS } from './auction.ts';

/** What everybody sees. The projector shows nothing else. */
export function Stage({ className, children }: ComponentProps<'div'>) {
  const { message } = auction.useStatus();
  const { winners, bids, endsAt } = auction.useKey('sale').value ?? FIRST;
  const leftMs = auction.useCountdown(endsAt, 100);
  const lot = LOTS[winners.length];
  return (
    <div className={className}>
      <section className="stage" data-over={!lot}>
        <p role="alert">{message}</p>
        <figure aria-hidden>{lot?.icon ?? '⚖'}</figure>
        <h2>{lot?.title ?? 'The auction is over'}</h2>
        <strong>{`${bids} sealed ${bids === 1 ? 'bid' : 'bids'}`}</strong>
        <progress aria-hidden max={COUNTDOWN_MS} value={leftMs ?? 0} />
        <span role="timer">{leftMs === null ? 'Not open yet' : `${(leftMs / 1000).toFixed(1)} s`}</span>
        {lot && children}
        <Reactions />
      </section>
      <ol aria-label="Lots" aria-live="polite">
        {LOTS.map(({ icon, title }, at) => (
          <li key={title} aria-current={at === winners.length} data-icon={icon}>
            {title} {at === winners.length && endsAt !== null && <b>Open</b>}
            {winners[at] && <b>{`Sold to ${winners[at].name} for $${winners[at].price}`}</b>}
            {winners[at] === null && <b>No bids</b>}
          </li>
        ))}
      </ol>
    </div>
  );
}

function Reactions() {
  const [shown, setShown] = useState<{ id: number; icon: string }[]>([]);
  const show = (icon: string) =>
    setShown((all) => [...all.slice(-20), { id: (all.at(-1)?.id ?? 0) + 1, icon }]);
  const send = auction.useChannel('reactions', ({ value }) => show(value));
  return (
    <nav aria-label="React">
      {REACTIONS.map((icon) => (
        <button key={icon} onClick={() => send(icon) && show(icon)} children={icon} />
      ))}
      {shown.map(({ id, icon }) => (
        <i key={id} aria-hidden style={{ left: `${5 + ((id * 37) % 85)}%` }} children={icon} />
      ))}
    </nav>
  );
}
