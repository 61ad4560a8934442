import { afterEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { PageController } from '../../src/lab/model/page-controller.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import '../../src/lab/play/free-play.ts';
import { FIRST_SETUP } from '../../src/lab/simulated/player.ts';
import type { PageView } from '../../src/lab/model/view.ts';
import './all-views.ts';
import { FakeController, readyView } from './fake-controller.ts';
import { button } from './stage-page.ts';

let app: LabApp;

function open(controller: PageController, place: string): void {
  app = new LabApp(controller.view.simulated !== undefined);
  app.controller = controller;
  document.body.append(app);
  app.showPlace(place);
}

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  localStorage.clear();
});

test.each(['start', 'data'])('Get shows a long value in full, in the "%s" view', async (place) => {
  const value = '<b>word</b>'.repeat(40);
  const controller = new FakeController(readyView());
  controller.api.raft.get = () => Promise.resolve({ outcome: 'ok', value });
  open(controller, place);
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('x');
  await button('Get').click();
  const answer = page.getByRole('region', { name: 'Full value' });
  await expect.element(answer).toHaveTextContent(value);
  expect(answer.element().scrollWidth).toBe(answer.element().clientWidth);
});

test('Put in free play writes with the selected algorithm', async () => {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'start', setup: FIRST_SETUP });
  controller.player.speed = 1;
  const run = async (): Promise<PageView> => {
    for (let frame = 0; frame < 10; frame += 1) await controller.player.onFrame(100);
    controller.refresh();
    return controller.view;
  };
  const patient = { timeout: 20_000 };
  await expect.poll(async () => (await run()).status.registers.ready, patient).toHaveLength(3);
  open(controller, 'play');
  await button('ABD').click();
  await button('Put').click();
  const held = async (): Promise<unknown[]> =>
    (await run()).live.nodes.map(({ detail }) => detail.registers?.held[0]?.value);
  await expect.poll(held, patient).toEqual(['hello', 'hello', 'hello']);
});
