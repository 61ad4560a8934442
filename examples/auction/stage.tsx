import type { ReactNode } from 'react';
import { auction, useSale } from './auction.ts';
import { Reactions } from './reactions.tsx';
import { COUNTDOWN_MS, LOTS, NEW_SALE, type Bid } from './rules.ts';

interface StageProps {
  className?: string;
  /** The controls of a host or a bidder. They go once the auction is over. */
  children?: ReactNode;
  /** The result of using those controls. It stays, because the last lot can end before a bid arrives. */
  answer?: ReactNode;
}

/** What everybody sees. The projector shows nothing else. */
export function Stage({ className, children, answer }: StageProps) {
  const { message, hasQuorum } = auction.useStatus();
  // After a reload, the page first shows what this browser has kept.
  const { value: sale = NEW_SALE, stale } = auction.useKey('sale');
  const { winners, bids, endsAt } = sale;
  // The countdown follows the cluster's clock, so it ends at the same moment on every device.
  const leftMs = auction.useCountdown(endsAt, 100);
  const lot = LOTS.at(winners.length);

  return (
    <div className={className}>
      <section className="stage" data-over={lot === undefined} data-stale={stale}>
        <p role="alert">{message}</p>
        <figure aria-hidden>{lot?.icon ?? '⚖'}</figure>
        <h2>{lot?.title ?? 'The auction is over'}</h2>
        <strong>{bids === 1 ? '1 sealed bid' : `${bids} sealed bids`}</strong>
        <progress aria-hidden max={COUNTDOWN_MS} value={leftMs ?? 0} />
        <span role="timer">{timerText(endsAt, leftMs, hasQuorum)}</span>
        {lot && children}
        {children && <p role="status">{answer}</p>}
        <Reactions />
      </section>
      <LotList />
    </div>
  );
}

function timerText(endsAt: number | null, leftMs: number | null, hasQuorum: boolean): string {
  if (endsAt === null) return 'Not open yet';
  if (leftMs === 0 && !hasQuorum) return 'Waiting for a host';
  return leftMs === null ? 'Open' : `${(leftMs / 1000).toFixed(1)} s`;
}

function LotList() {
  const { winners, endsAt } = useSale();
  const current = winners.length;
  return (
    <ol aria-label="Lots" aria-live="polite">
      {LOTS.map(({ icon, title }, index) => (
        <li key={title} aria-current={index === current} data-icon={icon}>
          {title} {index < current && <b>{resultOf(winners[index])}</b>}
          {index === current && endsAt !== null && <b>Open</b>}
        </li>
      ))}
    </ol>
  );
}

function resultOf(winner?: Bid | null): string {
  return winner ? `Sold to ${winner.name} for $${winner.price}` : 'No bids';
}
