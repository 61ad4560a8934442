import json from '../../../config.json' with { type: 'json' };
import { applyUrlOverrides, parseConfig, type PageConfig } from '../../../src/shared/config/schema.ts';
import type { PageCommand } from '../../../src/lab/model/commands.ts';
import type { PageOperation, PageOutcome } from '../../../src/lab/model/operation.ts';
import { LabController } from '../../../src/lab/real/controller.ts';
import type { LabNodeApi, LabStatus } from '../../../src/lab/node/contract.ts';
import { createLabWorker } from '../../../src/lab/node/lab-worker.ts';
import { perform } from '../../../src/lab/shell/perform.ts';
import { OperationRecords } from '../../../src/lab/use/operation-records.ts';
import type { WorkerPlatform } from '../../../src/node/platform/platform.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';
import { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { journalOf } from './journal.ts';
import { inRealm, type Realm } from './globals.ts';

const NO_COMPONENT = {
  addController: () => undefined,
  removeController: () => undefined,
  requestUpdate: () => undefined,
  updateComplete: Promise.resolve(true),
};

/** A simulated tab with the lab's own controller and worker. Only the components are missing. */
export class LabTab extends SimTab {
  /** Takes effect with the next `load`. */
  config = quietConfig();
  #controller: LabController | null = null;
  #realm = this.#realmOf(this.page);
  #node: { readonly realm: Realm; readonly api: LabNodeApi } | null = null;

  get controller(): LabController {
    if (this.#controller === null) throw new Error('The page has not loaded.');
    return this.#controller;
  }

  /** The status of the node, read in its worker. Null: this tab runs none. */
  get truth(): LabStatus | null {
    const node = this.#node;
    if (node?.realm.thread.isAlive !== true) return null;
    return inRealm(node.realm, () => node.api.report()?.status ?? null);
  }

  async load(hash = ''): Promise<void> {
    this.#realm = this.#realmOf(this.page);
    this.#realm.location.hash = hash;
    const copy = { view: { state: 'ready', detail: null, update: null }, onChange: () => undefined } as const;
    const onCreated = (controller: LabController): void => {
      this.#controller = controller;
    };
    const platform = this.hook().simulated?.platform;
    await inRealm(this.#realm, () =>
      LabController.open(
        this.config,
        'wss://app.test/signaling',
        copy,
        onCreated,
        platform,
        journalOf(this.browser).viewFrom(this.page),
      ),
    );
  }

  leave(): void {
    inRealm(this.#realm, () => this.#realm.events.dispatchEvent(new Event('pagehide')));
    this.closeWithGoodbye();
  }

  async loadAgain(): Promise<void> {
    this.leave();
    await this.load();
  }

  use<T>(task: (controller: LabController) => T): T {
    return inRealm(this.#realm, () => task(this.controller));
  }

  async press(command: PageCommand): Promise<void> {
    await this.use((controller) => perform(command, controller));
  }

  /** Runs an operation as the page's forms do. */
  async submit(operation: PageOperation): Promise<PageOutcome | undefined> {
    const records = new OperationRecords(NO_COMPONENT, false);
    await this.use((controller) => records.run(operation, controller));
    return records.list[0]?.result?.outcome;
  }

  protected override serve(platform: WorkerPlatform, _kind: unknown, worker: Thread): LabNodeApi {
    this.#node = { realm: this.#realmOf(worker), api: createLabWorker(platform) };
    return this.#node.api;
  }

  #realmOf(thread: Thread): Realm {
    const reload = (): void => void thread.after(1, () => void this.loadAgain());
    const location = { hash: '', origin: 'https://app.test', pathname: '/', search: '', reload };
    const realm = { thread, events: new EventTarget(), location };
    thread.enter = (task) => inRealm(realm, task);
    return realm;
  }
}

/** The lab's configuration without traces. The stage's claims follow from reports alone. */
export function quietConfig(names = json.servers.map(({ name }) => name)): PageConfig {
  const servers = names.map((name) => ({ name, logLevel: 'silent' }));
  const parsed = parseConfig({ ...json, servers, trace: { ...json.trace, enabled: false } });
  const checked = parsed.ok ? applyUrlOverrides(parsed.config, new URLSearchParams()) : parsed;
  if (!checked.ok) throw new Error(checked.problems.join('; '));
  return checked.config;
}
