import { afterEach, describe, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import './all-views.ts';
import { namedIn } from '../../src/lab/texts/narration.ts';
import { LESSONS } from '../../src/lab/lessons/catalog.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import '../../src/lab/shell/simulated-page.ts';
import { nextTask } from '../../src/node/storage/tasks.ts';
import { expectInSight } from './reachable.ts';

let app: LabApp;

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  localStorage.clear();
});

/** The elements at the end of a path through shadow roots. */
function within(...path: string[]): HTMLElement[] {
  return path.reduce<HTMLElement[]>(
    ([host], selector) => [...(host?.shadowRoot?.querySelectorAll<HTMLElement>(selector) ?? [])],
    [app],
  );
}
const inLesson = (selector: string): HTMLElement[] => within('tabraft-lessons', 'tabraft-lesson', selector);
const inDiagram = (selector: string): HTMLElement[] => within('tabraft-cluster', 'tabraft-stage', selector);

/** Runs the cluster until the lesson waits for its reader, and the page has drawn that. */
async function settle(controller: SimulatedController): Promise<void> {
  const isBusy = (): boolean => (controller.view.lesson?.now.kind ?? 'busy') === 'busy';
  for (let frames = 0; frames === 0 || (isBusy() && frames < 5000); frames += 1) {
    await controller.player.onFrame(200);
    await nextTask();
  }
  app.requestUpdate();
  await app.updateComplete;
  await expect.poll(() => inLesson('wa-button:focus'), { interval: 5 }).toHaveLength(1);
  // This skips the slow replay.
  controller.playback.live();
  for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
}

describe.each([
  [390, 844],
  [1280, 800],
])('at %i by %i px', (width, height) => {
  test.for(LESSONS)(
    '$title can be completed by keyboard, and everything that it mentions is visible',
    async ({ name }) => {
      await page.viewport(width, height);
      const controller = new SimulatedController('');
      app = new LabApp(true);
      app.controller = controller;
      controller.playback.subscribe(() => app.requestUpdate());
      document.body.append(app);
      await expect.poll(() => inDiagram('.member')).toHaveLength(3);
      controller.lesson({ do: 'begin', name });
      const said: string[] = [];
      for (let presses = 0; presses < 100; presses += 1) {
        await settle(controller);
        const sentence = inLesson('.text')[0]?.textContent.trim() ?? '';
        if (sentence !== said.at(-1)) said.push(sentence);
        const earlier = inLesson('.earlier')[0]?.textContent.replace(/\s+/g, '') ?? '';
        expect(earlier).toBe(said.slice(0, -1).join('').replace(/\s+/g, ''));
        for (const part of [
          ...inLesson('.text, .wrong, .screen wa-button, .foot wa-button'),
          ...inDiagram('.table'),
        ])
          expectInSight(part);
        if (sentence.includes('Lesson complete.')) return;
        const [wrong] = inLesson('.wrong');
        const named = namedIn(wrong === undefined ? sentence : wrong.textContent, ['A', 'B', 'C']);
        const marked = inDiagram('.heading .named').map(({ textContent }) => Number(textContent));
        expect(new Set(marked)).toEqual(new Set(named.indexes));
        expect(inDiagram('.card.named').map(({ dataset }) => dataset['name'])).toEqual(named.members);
        expect(inDiagram('.stage')[0]?.textContent).not.toMatch(/lesson:|…=|=\w*…/);
        // After a wrong answer, the next one is tried.
        await userEvent.keyboard(wrong === undefined ? '{Enter}' : '{Tab}{Enter}');
      }
      expect.unreachable(`The lesson has not ended after: ${said.join(' ')}`);
    },
  );
});
