import { useEffect, useRef, useState } from 'react';
import { useCluster, useCountdown, useStatus } from './game.ts';

/** A reload removes a player's presence too, so their side stays reserved for this long. */
const RESERVED_MS = 15_000;

interface SideProps {
  colour: string;
  /** The presence keys of the side's player, or '' if it has none, and of this tab. */
  player: string;
  me: string;
  /** Undefined: the side is free, or its player's tab is not open. */
  playerName: string | undefined;
  maySit: boolean;
  onSit: () => void;
}

export function Side({ colour, player, me, playerName, maySit, onSit }: SideProps) {
  const room = useCluster();
  const { phase } = useStatus();
  const [reservedUntil, setReservedUntil] = useState<number | null>(null);
  const leftMs = useCountdown(reservedUntil);

  // A recovery gives this tab a new key, with which it takes its side again.
  const lastKey = useRef(me);
  useEffect(() => {
    if (phase !== 'ready' || me === lastKey.current) return;
    if (player === lastKey.current) onSit();
    lastKey.current = me;
  }, [phase, me]);

  const isFree = player === '';
  // During an outage, the player cannot return, so that time does not count.
  const isAway = phase === 'ready' && !isFree && playerName === undefined;
  useEffect(() => setReservedUntil(isAway ? room.now() + RESERVED_MS : null), [room, isAway]);

  const isOpen = isFree || (isAway && leftMs === 0);
  return (
    <button className={colour} disabled={!isOpen || !maySit} onClick={onSit}>
      {playerName ?? (isOpen ? `Play ${colour}` : `${colour} is away`)}
    </button>
  );
}
