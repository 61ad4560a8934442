import { useState, type ChangeEvent, type SyntheticEvent } from 'react';
import { ClusterError } from 'tabraft/guest';
import { auction, useSale } from './auction.ts';
import { bidKey, type Bid } from './rules.ts';
import { Stage } from './stage.tsx';
import { useErrorUntil } from './use-error-until.ts';

/** The page of a guest who may bid. */
export function Bidder() {
  const [typedName, setTypedName] = useState(sessionStorage.getItem('name') ?? '');
  const name = typedName.trim() || 'Anonymous';
  const { winners, endsAt } = useSale();
  const lot = winners.length;
  const bid = auction.useAction('bid');
  const [sent, setSent] = useState<Bid | null>(null);
  // An error stays until the next bid, or until a lot opens.
  const error = useErrorUntil(bid.error, endsAt !== null);
  // A bidder may read their own key, so the page also shows the bid after a reload.
  const ownBid = auction.useKey(bidKey(error && sent ? sent.lot : lot, auction.useClient().self.id)).value;

  // The hosts see this name in their list of guests.
  auction.usePresence('people', name);

  function changeName(event: ChangeEvent<HTMLInputElement>) {
    setTypedName(event.target.value);
    sessionStorage.setItem('name', event.target.value);
  }

  function submitBid(event: SyntheticEvent<HTMLFormElement>) {
    event.preventDefault();
    const price = Number(new FormData(event.currentTarget).get('price'));
    setSent({ lot, name, price });
    // The hook keeps the error, so nothing is awaited here.
    void bid.run({ lot, name, price });
  }

  function answer(): string {
    if (bid.pending) return 'Bidding…';
    // A bid whose outcome is unknown may have arrived after all.
    if (error && sent && ownBid?.price !== sent.price) return errorText(sent, error);
    return ownBid ? `You have bid $${ownBid.price} for lot ${ownBid.lot + 1}.` : '';
  }

  return (
    <Stage className="bidder" answer={answer()}>
      <form onSubmit={submitBid}>
        <label>
          Your name <input value={typedName} maxLength={20} onChange={changeName} />
        </label>
        <label>
          Your bid in $ <input name="price" type="number" min={1} max={999_999} required />
        </label>
        <button className="main">Seal the bid</button>
      </form>
    </Stage>
  );
}

/** The errors that the rules throw are written for bidders. All others are written for developers. */
function errorText({ lot, price }: Bid, error: Error): string {
  const bid = `Your bid of $${price} for lot ${lot + 1}`;
  if (error instanceof ClusterError && error.outcome === 'unknown') return `${bid} may not have arrived.`;
  return `${bid} was not placed. ${error.name === 'Error' ? error.message : 'Try again, or tell a host.'}`;
}
