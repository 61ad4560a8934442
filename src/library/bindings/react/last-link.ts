import { useState } from 'react';
import { targetOf } from '../../binding.ts';
import type { AnyOptions } from './shared-openings.ts';

interface LastLink {
  readonly app: string;
  readonly invitation: string;
}

/** Reuses the provider's last link if the fragment has none, so that anchors and routes do not change the room. */
export function useLastLink(options: AnyOptions | undefined, isNew: boolean): AnyOptions | undefined {
  const [last, setLast] = useState<LastLink | null>(null);
  if (options === undefined || isNew || typeof options.invitation !== 'string') {
    if (last !== null) setLast(null);
    return options;
  }
  const { app, invitation } = options;
  if (targetOf(invitation) === null) return last?.app === app ? { ...options, ...last } : options;
  if (last?.app !== app || last.invitation !== invitation) setLast({ app, invitation });
  return options;
}
