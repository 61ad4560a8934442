import type { Catalog } from '../../../src/rooms/library/platform.ts';
import type { SimBrowser, SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';
import type { Storage, StorageError } from '../../../src/node/storage/storage.ts';

export interface StorageStep {
  readonly name: string;
  /** `sync` steps are changes too, but they cannot be delayed. */
  readonly kind: 'read' | 'change' | 'sync';
}

/** Reports each access of a simulated browser to its replicas, rollbacks, catalog and `localStorage`. */
export class StorageSteps {
  /** Called before each step. An asynchronous step waits for the result. */
  onStep: (step: StorageStep) => Promise<void> | undefined = () => undefined;
  /** The error with which reading each damaged replica fails, by member. */
  readonly damaged = new Map<string, StorageError>();
  /** The page whose task is running. A simulated page finishes its task after a crash, but must store nothing more. */
  #activePage: Thread | null = null;

  /** Create it before the browser's first page opens a room. */
  constructor(private readonly browser: SimBrowser) {
    this.#watchReplicas();
    this.#watchRollbacks();
    this.#watchCatalog();
    this.#watchHints();
  }

  /** The catalog, the apps' records and `localStorage` accept no more data. The quota covers only replicas and rollbacks. */
  get isFull(): boolean {
    return this.browser.appStores.isFull;
  }

  set isFull(isFull: boolean) {
    this.browser.appStores.isFull = isFull;
  }

  /** Reverts the browser, whose tabs are all closed. */
  restore(profile: SimProfile): void {
    this.#activePage = null;
    this.browser.restore(profile);
  }

  /** Gives this browser, which has no open tabs, the stored data of another one, including its damage. */
  copy(other: StorageSteps): void {
    this.restore(other.browser.backUp());
    for (const [member, error] of other.damaged) this.damaged.set(member, error);
  }

  #watchReplicas(): void {
    const { storage } = this.browser;
    const platformOf = storage.platformOf.bind(storage);
    storage.platformOf = (thread) => {
      const real = platformOf(thread);
      const open = this.#step(thread, 'open a replica', real.openMember, 'read');
      const create = this.#step(thread, 'create a replica', real.openMember);
      return {
        ...real,
        listMembers: this.#step(thread, 'list the replicas', real.listMembers, 'read'),
        deleteMember: this.#step(thread, 'delete a replica', real.deleteMember),
        openMember: async (identity, isNew, ...rest): Promise<Storage> => {
          const store = await (isNew ? create : open)(identity, isNew, ...rest);
          const { staging } = store;
          if (isNew) this.damaged.delete(identity.memberId);
          return {
            ...store,
            load: this.#unlessDamaged(identity.memberId, store.load.bind(store)),
            write: this.#step(thread, 'write a batch', store.write.bind(store)),
            ...(staging && {
              staging: {
                ...staging,
                read: this.#unlessDamaged(identity.memberId, staging.read.bind(staging)),
                stage: this.#step(thread, 'stage a chunk', staging.stage.bind(staging)),
              },
            }),
          };
        },
      };
    };
    const erase = storage.erase.bind(storage);
    storage.erase = (clusterId) => {
      if (this.#syncStep('erase the replicas')) erase(clusterId);
    };
  }

  #watchRollbacks(): void {
    const { storage } = this.browser;
    const storeOf = storage.rollbackStoreOf.bind(storage);
    storage.rollbackStoreOf = (thread) => {
      const real = storeOf(thread);
      return { ...real, update: this.#step(thread, 'update the rollbacks', real.update.bind(real)) };
    };
  }

  #watchCatalog(): void {
    const { browser } = this;
    const openCatalog = browser.openCatalog.bind(browser);
    browser.openCatalog = (page, app): Catalog => {
      // Each page opens the catalog before it stores anything.
      this.#activePage = page;
      page.enter = (task) => {
        this.#activePage = page;
        task();
      };
      const real = openCatalog(page, app);
      const growing = <A extends unknown[]>(name: string, call: (...given: A) => Promise<void>) =>
        this.#step(page, name, (...given: A) =>
          this.isFull
            ? Promise.reject(new DOMException('The disk is full.', 'QuotaExceededError'))
            : call(...given),
        );
      return {
        ...real,
        remember: growing('remember a room', real.remember.bind(real)),
        redirect: growing('redirect a link', real.redirect.bind(real)),
        update: growing('mark a deletion', real.update.bind(real)),
        undoRedirect: this.#step(page, 'undo a redirect', real.undoRedirect.bind(real)),
        rememberKnown: this.#step(page, 'reorder the rooms', real.rememberKnown.bind(real)),
        forget: this.#step(page, 'forget a room', real.forget.bind(real)),
      };
    };
  }

  #watchHints(): void {
    const { localStorage: hints } = this.browser;
    const set = hints.set.bind(hints);
    const remove = hints.delete.bind(hints);
    hints.set = (key, value) =>
      hints.get(key) !== value && this.#syncStep(`set ${key}`) && !this.isFull ? set(key, value) : hints;
    hints.delete = (key) => hints.has(key) && this.#syncStep(`remove ${key}`) && remove(key);
  }

  #unlessDamaged<A extends unknown[], R>(
    member: string,
    read: (...given: A) => Promise<R>,
  ): (...given: A) => Promise<R> {
    return (...given) => {
      const error = this.damaged.get(member);
      return error === undefined ? read(...given) : Promise.reject(error);
    };
  }

  /** Returns whether the step takes effect. */
  #syncStep(name: string): boolean {
    void this.onStep({ name, kind: 'sync' });
    return this.#activePage?.isAlive !== false;
  }

  #step<A extends unknown[], R>(
    thread: Thread,
    name: string,
    call: (...given: A) => Promise<R>,
    kind: StorageStep['kind'] = 'change',
  ): (...given: A) => Promise<R> {
    return async (...given) => {
      await this.onStep({ name, kind });
      return thread.isAlive ? call(...given) : new Promise<never>(() => undefined);
    };
  }
}
