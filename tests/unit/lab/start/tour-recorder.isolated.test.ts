import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { TourRecorder } from '../../../../src/lab/start/progress.ts';
import type { PageView } from '../../../../src/lab/model/view.ts';
import { readyView, testReport, testView } from '../../../ui/fake-controller.ts';

const stored = new Map<string, string>();
const BROKEN: Partial<PageView> = { rules: [{ id: 'mine', kind: 'drop' }] };
const TESTED: Partial<PageView> = { test: testView({ report: testReport() }) };

beforeEach(() => {
  stored.clear();
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => stored.set(key, value),
    removeItem: (key: string) => stored.delete(key),
  });
});
afterEach(() => vi.unstubAllGlobals());

/** Returns a function that shows a view in a new tab, and returns that tab's progress. */
function openTab(): (change?: Partial<PageView>) => TourRecorder['progress'] {
  let view = readyView();
  const host = {
    addController: vi.fn(),
    removeController: vi.fn(),
    requestUpdate: vi.fn(),
    updateComplete: Promise.resolve(true),
  };
  const recorder = new TourRecorder(host, () => view);
  return (change) => {
    view = { ...readyView(), ...change };
    recorder.hostUpdate();
    return recorder.progress;
  };
}

it('a tour step stays completed after its condition no longer holds', () => {
  const show = openTab();
  expect(show().done).toEqual(['tabs']);
  show(BROKEN);
  expect(show().done).toEqual(['tabs', 'fault']);
});

it('a new tab inherits the completed steps and the verdict from earlier tabs', () => {
  const first = openTab();
  const second = openTab();
  second();
  first(BROKEN);
  second(TESTED);
  expect(openTab()()).toMatchObject({ done: ['tabs', 'fault', 'check'], verdict: { end: 'passed' } });
});

it('each cluster has separate tour progress', () => {
  const show = openTab();
  show({ ...BROKEN, ...TESTED });
  const status = { ...readyView().status, clusterId: 'another' };
  expect(show({ ...TESTED, status })).toEqual({ done: ['tabs'], verdict: null });
});

it('a corrupt stored value is ignored', () => {
  openTab()({ ...BROKEN, ...TESTED });
  for (const key of stored.keys()) stored.set(key, key.endsWith('verdict') ? '{"end":"passed"}' : '{');
  expect(openTab()()).toEqual({ done: ['tabs'], verdict: null });
});

it('the tour works without browser storage', () => {
  const refuse = (): never => {
    throw new Error('denied');
  };
  vi.stubGlobal('localStorage', { getItem: refuse, setItem: refuse, removeItem: refuse });
  const show = openTab();
  show(TESTED);
  expect(show()).toMatchObject({ done: ['tabs', 'check'], verdict: { end: 'passed' } });
});
