import type { MouseEvent } from 'react';

const QUESTION =
  'Start a new auction? This browser will stop hosting its current one, ' +
  'and you will need that auction’s co-host link to return to it.';

export function NewAuctionLink() {
  function ask(event: MouseEvent) {
    if (!confirm(QUESTION)) event.preventDefault();
  }

  return (
    <a href="?new" onClick={ask}>
      Start a new auction
    </a>
  );
}
