import { useEffect, useState, type SyntheticEvent } from 'react';
import { auction } from './auction.ts';
import { Stage } from './stage.tsx';

export function Bidder() {
  const [typed, setName] = useState(sessionStorage.getItem('name') ?? '');
  useEffect(() => sessionStorage.setItem('name', typed), [typed]);
  const name = typed.trim() || 'Anonymous';
  auction.usePresence('people', name);
  const lot = auction.useKey('sale').value?.winners.length ?? 0;
  const bid = auction.useAction('bid');
  const submit = (event: SyntheticEvent<HTMLFormElement>) => {
    event.preventDefault();
    void bid.run({ lot, name, price: Number(new FormData(event.currentTarget).get('price')) });
  };
  return (
    <Stage className="bidder">
      <form onSubmit={submit}>
        <label>
          Your name <input value={typed} maxLength={20} onChange={({ target }) => setName(target.value)} />
        </label>
        <label>
          Your bid in $ <input name="price" type="number" min={1} max={999_999} required />
        </label>
        <button className="main">Seal the bid</button>
      </form>
      <p role="status">{bid.pending ? 'Bidding…' : (bid.error?.message ?? bid.result)}</p>
    </Stage>
  );
}
