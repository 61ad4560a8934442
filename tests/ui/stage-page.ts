import { afterEach, beforeEach, expect } from 'vitest';
import { page, type Locator } from 'vitest/browser';
import type { Stage } from '../../src/lab/diagram/stage/stage.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import { GoToEvent } from '../../src/lab/common/go-to.ts';
import '../../src/lab/common/look/theme.css';
import type { PageView } from '../../src/lab/model/view.ts';
import './all-views.ts';
import { clusterOf } from './cluster-of.ts';
import { FakeController, readyView } from './fake-controller.ts';
import { untilPainted } from './painting.ts';

let app: LabApp;
export let controller: FakeController;

/** Each test begins with the page of a cluster of three, at 1280 by 800 px. */
export function openPageForEachTest(): void {
  beforeEach(async () => {
    await page.viewport(1280, 800);
    await open();
  });
  afterEach(() => {
    app.remove();
    sessionStorage.clear();
    localStorage.clear();
  });
}

async function open(): Promise<void> {
  controller = new FakeController({ ...readyView(), ...clusterOf(3) });
  app = new LabApp();
  app.controller = controller;
  document.body.append(app);
  await expect.poll(() => all('.member'), { interval: 5 }).toHaveLength(3);
  // The tour's recorder is loaded after the first paint. It misses what a test shows and takes back before that.
  await expect
    .poll(() => app.renderRoot.querySelector('tabraft-start')?.progress, { interval: 5 })
    .toBeDefined();
  await untilDrawn();
}

/** Replaces the page by a new one. What the browser has stored stays. */
export async function reload(): Promise<void> {
  app.remove();
  await open();
}

/** The page's calls to this method of `window.tabraft`. */
export function callsOf(method: string): unknown[] {
  return controller.calls.filter(({ name }) => name === method);
}

export function stage(): Stage {
  const found = app.renderRoot.querySelector('tabraft-cluster')?.shadowRoot?.querySelector('tabraft-stage');
  if (!found) throw new Error('The page has no stage.');
  return found;
}

export function all(selector: string): HTMLElement[] {
  return [...stage().renderRoot.querySelectorAll<HTMLElement>(selector)];
}

export function textsOf(selector: string): string[] {
  return all(selector).map(({ textContent }) => textContent.trim());
}

export function button(name: string): Locator {
  return page.getByRole('button', { name, exact: true });
}

export function card(name: string): Locator {
  return page.getByRole('button', { name: new RegExp(`^${name}:`) });
}

export function link(one: string, other: string): Locator {
  return page.getByRole('button', {
    name: new RegExp(`^(The link between ${one} and|The link from ${one} to) ${other}`),
  });
}

/** Shows a healthy cluster of three, apart from this change. */
export async function show(change: Partial<PageView>): Promise<void> {
  controller.change({ ...readyView(), ...clusterOf(3), ...change });
  await untilDrawn();
}

export async function resize(width: number, height: number): Promise<void> {
  await page.viewport(width, height);
  await untilPainted();
  await untilDrawn();
}

export async function goTo(place: string): Promise<void> {
  app.renderRoot.querySelector('tabraft-header')?.dispatchEvent(new GoToEvent(place));
  await untilDrawn();
}

export async function toggleDetails(): Promise<void> {
  (button('Details').element() as HTMLElement).click();
  await untilDrawn();
}

/** The stage learns the size of its room a frame later. This waits for frames only if that size has changed. */
export async function untilDrawn(): Promise<void> {
  await app.updateComplete;
  await app.renderRoot.querySelector('tabraft-cluster')?.updateComplete;
  await stage().updateComplete;
  while (!knowsItsRoom()) await untilPainted();
}

function knowsItsRoom(): boolean {
  return all('.ring').every((ring) => {
    const em = Number.parseFloat(getComputedStyle(ring).fontSize);
    const { width, height } = ring.getBoundingClientRect();
    const { room } = stage();
    return Math.abs(room.width * em - width) < 0.5 && Math.abs(room.height * em - height) < 0.5;
  });
}
