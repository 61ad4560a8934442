import { useState } from 'react';
import { auction, REACTIONS } from './auction.ts';

const MAX_SHOWN = 20;

type Icon = (typeof REACTIONS)[number];

interface Reaction {
  id: number;
  icon: Icon;
}

/** Reactions are not worth storing, so they travel on a channel. Only the tabs that are open see them. */
export function Reactions() {
  const [shown, setShown] = useState<Reaction[]>([]);
  const send = auction.useChannel('reactions', ({ value }) => show(value));

  function show(icon: Icon) {
    setShown((earlier) => {
      const id = (earlier.at(-1)?.id ?? 0) + 1;
      return [...earlier, { id, icon }].slice(-MAX_SHOWN);
    });
  }

  function react(icon: Icon) {
    // A channel does not return a value to its sender. It refuses one if this tab sends too many.
    const isSent = send(icon);
    if (isSent) show(icon);
  }

  return (
    <nav aria-label="React">
      {REACTIONS.map((icon) => (
        <button key={icon} onClick={() => react(icon)}>
          {icon}
        </button>
      ))}
      {shown.map(({ id, icon }) => (
        <i key={id} aria-hidden style={{ left: placeOf(id) }}>
          {icon}
        </i>
      ))}
    </nav>
  );
}

/** Scatters the reactions over the width of the stage. */
function placeOf(id: number): string {
  return `${5 + ((id * 37) % 85)}%`;
}
