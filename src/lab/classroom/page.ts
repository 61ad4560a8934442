import { fragmentOf, type Fragment } from '../../tab/index.ts';
import type { PageConfig } from '../../shared/config/schema.ts';
import './follow.ts';
import { StartError } from '../site/start-error.ts';
import * as text from '../texts/classroom.ts';
import { Follower } from '../real/viewers/follower.ts';
import { foundNext } from '../real/viewers/link.ts';

/** Turns this page into a student's view of a class. It runs no node. */
export async function followClass(
  link: Fragment,
  config: PageConfig,
  signalingUrl: string,
  place: Element,
): Promise<void> {
  if (link.kind !== 'secret') throw new StartError(text.damagedLink, [...text.damagedLinkProblems]);
  const page = document.createElement('tabraft-follow');
  const show = (): void => {
    page.scene = follower.scene;
    page.answer = follower.answer;
    page.isHeard = follower.isConnected;
    page.trouble = follower.trouble;
  };
  const follower = await Follower.enter(
    link.secret,
    { config, signalingUrl },
    () => show(),
    (group) => {
      if (group.isFirst) foundNext(group.secret);
      location.hash = fragmentOf(group.secret); // the page reloads itself
    },
  );
  page.addEventListener('tabraft-answer', ({ detail }) => follower.choose(detail.question, detail.option));
  show();
  place.replaceWith(page);
}
