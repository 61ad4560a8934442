import { useEffect, useState } from 'react';
import { auction, COUNTDOWN_MS, FIRST, LOTS, REACTIONS } from './auction.ts';

export function Room() {
  const [name, setName] = useState(
    sessionStorage.getItem('name') ?? `Guest ${Math.ceil(Math.random() * 999)}`,
  );
  useEffect(() => sessionStorage.setItem('name', name), [name]);
  const { message } = auction.useStatus();
  const people = auction.usePresence('people', name || 'Guest').entries;
  const { value: sale = FIRST, pending } = auction.usePredictedKey('sale');
  const bids = auction.usePredictedEntries('bid/').entries.toReversed();
  const bid = auction.useAction('bid');
  const leftMs = auction.useCountdown(sale.endsAt, 100);
  const best = (lot: number) => bids.find(({ value }) => value.lot === lot)?.value;
  const offer = (step: number) => void bid.run(sale.lot, sale.price + step, name || 'Guest');
  return (
    <>
      <section className="stage" aria-busy={pending} data-over={sale.lot >= LOTS.length}>
        <figure aria-hidden>{LOTS[sale.lot]?.icon ?? '⚖'}</figure>
        <h2>{LOTS[sale.lot]?.title ?? 'Everything is sold'}</h2>
        <strong>${sale.price}</strong>
        <span>{best(sale.lot)?.name ?? 'The first bid starts the clock.'}</span>
        <progress aria-hidden max={COUNTDOWN_MS} value={leftMs ?? COUNTDOWN_MS} />
        <span role="timer">{((leftMs ?? COUNTDOWN_MS) / 1000).toFixed(1)} s</span>
        <nav aria-label="Bid">
          {[10, 50, 100].map((step) => (
            <button key={step} onClick={() => offer(step)} children={`Bid $${sale.price + step}`} />
          ))}
        </nav>
        <p role="status">{message ?? (bid.pending ? 'Bidding…' : (bid.error?.message ?? bid.result))}</p>
        <Reactions />
      </section>
      <aside>
        <h2>Lots</h2>
        <ol aria-label="Lots">
          {LOTS.map(({ icon, title }, lot) => (
            <li key={title} aria-current={lot === sale.lot} data-icon={icon}>
              {title} {lot < sale.lot && <b>{`Sold to ${best(lot)?.name} for $${best(lot)?.price}`}</b>}
            </li>
          ))}
        </ol>
        <h2>Bids</h2>
        <ol aria-label="Bids" tabIndex={0}>
          {bids.map(({ key, value, pending }) => (
            <li key={key} data-icon={LOTS[value.lot]?.icon}>
              <bdi>{value.name}</bdi> {pending && <em>pending</em>} <b>${value.price}</b>
            </li>
          ))}
        </ol>
        <h2>{people.length} in the room</h2>
        <ul aria-label="People">
          {people.map(({ key, value }) => (
            <li key={key} children={value} />
          ))}
        </ul>
        <label>
          Your name <input value={name} maxLength={20} onChange={({ target }) => setName(target.value)} />
        </label>
      </aside>
    </>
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
