import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import './all-views.ts';
import { pageTime } from '../../src/lab/model/page-time.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import { guardDoubleClicks } from '../../src/lab/shell/double-click.ts';
import '../../src/lab/common/look/theme.css';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import '../../src/lab/shell/simulated-page.ts';
import type { TraceEvent } from '../../src/instruments/trace/events/event.ts';
import { id } from '../support/core-cluster.ts';
import { clusterOf } from './cluster-of.ts';
import { FakeController, readyView } from './fake-controller.ts';
import { expectReachable } from './reachable.ts';

let app: LabApp;

beforeEach(() => localStorage.setItem('tabraft.details', 'true'));

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  localStorage.clear();
});

const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const panel = () => page.getByRole('group', { name: 'Message', exact: true });

describe('a simulated message', () => {
  let controller: SimulatedController;
  let refresh: ReturnType<typeof setInterval>;
  const inFlight = () => controller.view.simulated?.messages.map(({ type, to }) => `${type} ${to}`);

  /** A's requests for votes have just left, to B and to C. */
  beforeEach(async () => {
    await page.viewport(390, 844);
    controller = new SimulatedController('');
    const plain = {
      kind: 'plain',
      name: '',
      seed: 1,
      nodes: 3,
      learners: 0,
      diskMs: 10,
      appendBytes: 99,
      mutant: null,
    } as const;
    await controller.perform({ do: 'start', setup: plain });
    await controller.player.onFrame(100);
    await controller.perform({ do: 'act', act: ['campaign', 'A'] });
    await controller.player.onFrame(60);
    app = new LabApp(true);
    app.controller = controller;
    document.body.append(app);
    refresh = setInterval(() => controller.refresh(), 20);
    await expect.element(button('Messages')).toBeVisible();
    return () => clearInterval(refresh);
  });

  test('pauses the run when clicked, and explains after delivery why the vote was granted', async () => {
    const ring = button(/^A:/).element().parentElement ?? app;
    await expect.poll(() => ring.querySelectorAll('.token').length).toBe(2);
    // The request to C is the left one. It has just left the card of A, which covers its upper half.
    const [left] = [...ring.querySelectorAll('.token')]
      .map((token) => token.getBoundingClientRect())
      .sort((one, other) => one.x - other.x);
    const { x, y } = ring.getBoundingClientRect();
    const position = { x: (left?.left ?? 0) + 10 - x, y: (left?.bottom ?? 0) - 6 - y };
    await page.elementLocator(ring).click({ position });
    await expect
      .element(panel())
      .toHaveTextContent(/voteRequest from A to C.*term\s*2\s*lastIndex\s*1.*It arrives in 95 ms/);
    expect(controller.player.isPaused).toBe(true);
    expectReachable();
    await button('Deliver').click();
    await expect.element(panel()).toHaveTextContent('Granted: C has not voted for anyone else in term 2');
    await expect.element(button('Drop')).toBeDisabled();
    await button('Done').click();
    await expect.poll(() => controller.player.isPaused).toBe(false);
  });

  test('is replaced by the next one, or delayed, by each of two quick clicks', async () => {
    guardDoubleClicks(app);
    await button('Messages').click();
    await button('Another (2 in flight)').click();
    await expect.element(panel()).toHaveTextContent('voteRequest from A to C');
    await button('Another (2 in flight)').dblClick();
    expect(panel().element()).toHaveTextContent('voteRequest from A to C');
    await button('Delay 1 s').dblClick();
    await expect.element(panel()).toHaveTextContent('It arrives in 2095 ms');
  });

  test('is dropped or delayed by keyboard', async () => {
    button('Messages').element().focus();
    await userEvent.keyboard('{Enter}');
    await expect.element(panel()).toHaveTextContent('voteRequest from A to B');
    await userEvent.keyboard('{Tab}{Tab}{Tab}{Enter}');
    await expect.element(panel()).toHaveTextContent('It arrives in 1095 ms');
    await userEvent.keyboard('{Tab}{Enter}');
    await expect.element(panel()).toHaveTextContent('voteRequest from A to C');
    await button('Drop').click();
    await expect.element(panel()).toHaveTextContent('Not delivered yet.');
    expect(inFlight()).toEqual(['voteRequest B']);
    button('Done').element().focus();
    await userEvent.keyboard('{Escape}');
    await expect.poll(() => button('Messages').element().matches(':focus')).toBe(true);
  });
});

test('a real message shows its fields, and its buttons set a fault rule for later messages', async () => {
  await page.viewport(1280, 800);
  const cluster = clusterOf(3);
  // One is in flight whenever the diagram stops.
  const events = Array.from({ length: 1000 }, (_, seq): TraceEvent => {
    const time = pageTime() + 200 * (seq - 10);
    const facts = { term: 3, commitIndex: 7 };
    return {
      seq,
      node: id('B'),
      name: 'B',
      time,
      clock: {},
      kind: 'receive',
      from: id('A'),
      message: 'heartbeat',
      facts,
      sent: seq,
      sentAt: time,
    };
  });
  const controller = new FakeController({ ...readyView(), ...cluster, live: { ...cluster.live, events } });
  app = new LabApp();
  app.controller = controller;
  document.body.append(app);
  await button('Messages').click();
  await expect.element(panel()).toHaveTextContent(/heartbeat from A to B.*commitIndex\s*7/);
  await expect.element(button('Play')).toBeVisible();
  await button('Drop future messages: heartbeat from A to B').click();
  await expect
    .poll(() => controller.calls.find(({ name }) => name === 'faults.set')?.args)
    .toEqual([{ id: 'heartbeat:A>B', kind: 'drop', from: 'A', to: 'B', messages: ['heartbeat'] }]);
  await button('Done').click();
  await expect.element(button('Freeze')).toBeVisible();
});
