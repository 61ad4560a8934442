import { expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import './all-views.ts';
import '../../src/lab/common/look/theme.css';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/shell/simulated-page.ts';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';

test('a simulation labels its past, whether the user looks back or rewinds', async () => {
  const controller = new SimulatedController('');
  const app = new LabApp(true);
  app.controller = controller;
  document.body.append(app);
  onTestFinished(() => app.remove());
  const ms = (): number => controller.view.simulated?.ms ?? 0;
  for (let frames = 0; ms() < 2000 && frames < 1000; frames += 1) await controller.player.onFrame(200);
  controller.steer({ do: 'pause' });
  const label = page.getByText(/^Earlier, at/);
  await expect.element(page.getByRole('button', { name: /^A:/ })).toBeVisible();
  await expect.element(label).not.toBeInTheDocument();

  controller.playback.seek(controller.now() - ms() + 1500);
  await expect.element(label).toHaveTextContent('Earlier, at 1.50 s:');
  controller.playback.live();
  await expect.element(label).not.toBeInTheDocument();

  await controller.perform({ do: 'seek', ms: 1000 });
  // The shell does this in each frame.
  controller.refresh();
  await expect.element(label).toHaveTextContent('Earlier, at 1.00 s:');
});
