import type { BrowserContext } from '@playwright/test';
import fc from 'fast-check';
import { expect } from '../support/fixtures.ts';
import { slowDown } from '../support/slow-line.ts';
import { test, TodoTab } from '../support/todo-app.ts';

// Two tabs and a second device work two lists of `examples/todo` at once and at random.
// TODO_SEEDS=1-300 chooses the seeds. Each test starts with new lists, so a range replays a failure.

const [FIRST = 1, LAST = FIRST] = (process.env['TODO_SEEDS'] ?? '1-5').split('-').map(Number);
const SEEDS_IN_A_TEST = 25;
const ROUTES = { All: '#/', Active: '#/active', Completed: '#/completed' };
const KINDS = [
  'add',
  'toggle',
  'toggle',
  'edit',
  'delete',
  'title',
  'title',
  'route',
  'back',
  'reload',
  'list',
] as const;

const STEP = fc.record({
  kind: fc.constantFrom(...KINDS),
  choice: fc.nat(1000),
  text: fc.stringMatching(/^[a-z][a-z ]{1,6}[a-z]$/),
});
type Step = typeof STEP extends fc.Arbitrary<infer T> ? T : never;

interface Todo {
  readonly user: string;
  title: string;
  completed: boolean;
}

/** What a list must hold. `witness` is a tab that keeps it open and never writes, so it shows what is stored. */
interface List {
  readonly witness: TodoTab;
  title: string;
  todos: Todo[];
}

interface Place {
  readonly list: List;
  readonly route: string;
}

/** A user changes only their own todos, and only one user in a seed types titles. So the result does not depend on timing. */
class User {
  readonly #history: Place[];
  #lastNumber = 0;
  #wasAsked = false;

  constructor(
    readonly name: string,
    readonly tab: TodoTab,
    private readonly lists: readonly List[],
    list: List,
  ) {
    this.#history = [{ list, route: '' }];
    // The app asks before a pending write is lost, and this user then stays.
    tab.page.on('dialog', (dialog) => void dialog.dismiss().then(() => (this.#wasAsked = true)));
  }

  get place(): Place {
    const place = this.#history.at(-1);
    if (place === undefined) throw new Error('The history is empty.');
    return place;
  }

  async take(step: Step, mayTypeTitle: boolean): Promise<void> {
    const { list } = this.place;
    if (step.kind === 'title') await (mayTypeTitle ? this.#typeTitle(step) : this.#add(step));
    else if (step.kind === 'route') await this.#followRoute(step);
    else if (step.kind === 'back') await this.#goBack();
    else if (step.kind === 'reload') await this.#leave('location.reload()');
    else if (step.kind === 'list') await this.#open(this.lists.find((other) => other !== list) ?? list);
    else await this.#changeTodo(step);
    const address = `?list=${this.place.list.witness.listId}${this.place.route}`;
    await expect(this.tab.page).toHaveURL(({ search, hash }) => search + hash === address);
  }

  /** The todos that this tab's filter lets through. */
  visible(): Todo[] {
    const { list, route } = this.place;
    return list.todos.filter(({ completed }) => route !== (completed ? ROUTES.Active : ROUTES.Completed));
  }

  #newTitle(text: string): string {
    this.#lastNumber += 1;
    return `${this.name}${this.#lastNumber} ${text.replace(/ +/g, ' ')}`;
  }

  async #add({ text }: Step): Promise<void> {
    const title = this.#newTitle(text);
    await this.tab.add(title);
    this.place.list.todos.push({ user: this.name, title, completed: false });
  }

  async #changeTodo(step: Step): Promise<void> {
    const { list } = this.place;
    const own = this.visible().filter(({ user }) => user === this.name);
    const todo = own[step.choice % own.length];
    const kind = step.kind === 'add' && own.length > 3 ? 'delete' : step.kind;
    if (kind === 'add' || todo === undefined) return this.#add(step);
    const item = this.tab.item(todo.title);
    // Another user's todo may shift the rows, so the keyboard works them.
    if (kind === 'toggle') {
      await item.getByRole('checkbox').press('Space');
      todo.completed = !todo.completed;
    } else if (kind === 'delete') {
      await item.getByLabel('Delete').press('Enter');
      list.todos = list.todos.filter((other) => other !== todo);
    } else {
      todo.title = this.#newTitle(step.text);
      await item.getByTestId('todo-title').press('F2');
      await this.tab.page.keyboard.press('ControlOrMeta+a');
      await this.tab.page.keyboard.type(`${todo.title}\n`);
    }
  }

  async #typeTitle({ choice, text }: Step): Promise<void> {
    const { list } = this.place;
    const { keyboard } = this.tab.page;
    const [key, title] =
      list.title.length > 20
        ? ['ControlOrMeta+a', text]
        : choice % 2
          ? ['Home', text + list.title]
          : ['End', list.title + text];
    await expect(this.tab.title).toHaveValue(list.title);
    await this.tab.title.press(key);
    await keyboard.type(text, { delay: choice % 100 });
    list.title = title;
  }

  async #followRoute({ choice }: Step): Promise<void> {
    const { list } = this.place;
    const [name, route] = Object.entries(ROUTES)[choice % 3] ?? ['All', ROUTES.All];
    if (route === this.place.route) return;
    await this.tab.page.getByRole('link', { name, exact: true }).press('Enter');
    this.#history.push({ list, route });
  }

  async #goBack(): Promise<void> {
    const former = this.#history.at(-2);
    if (former === undefined) return;
    if (former.list === this.place.list) await this.tab.page.goBack();
    else if (!(await this.#leave('history.back()'))) return;
    this.#history.pop();
  }

  async #open(list: List): Promise<void> {
    const link = this.tab.page.locator(`a[href="?list=${list.witness.listId}"]`);
    await expect(link).toBeVisible();
    if (await this.#leave(`document.querySelector('a[href="?list=${list.witness.listId}"]').click()`))
      this.#history.push({ list, route: '' });
  }

  /** Runs a script that unloads the page. False: the app has asked, and the user has stayed. */
  async #leave(script: string): Promise<boolean> {
    const { page } = this.tab;
    const load = { hasHappened: false };
    const onLoad = () => (load.hasHappened = true);
    page.on('load', onLoad);
    this.#wasAsked = false;
    await page.evaluate(`void setTimeout(() => ${script})`);
    await expect.poll(() => load.hasHappened || this.#wasAsked, { intervals: [20] }).toBe(true);
    page.off('load', onLoad);
    await this.tab.loaded();
    return load.hasHappened;
  }
}

async function createList(browser: BrowserContext, url: string, title: string): Promise<List> {
  const witness = await TodoTab.open(browser, `${url}?new`);
  await witness.title.fill(title);
  // With this todo, the list always shows its filters.
  await witness.add('first');
  await witness.saved();
  return { witness, title, todos: [{ user: 'nobody', title: 'first', completed: false }] };
}

async function expectToShow(tab: TodoTab, list: List, todos: readonly Todo[]): Promise<void> {
  const expected = todos.map(({ title, completed }) => (completed ? '+' : '') + title).sort();
  await expect.poll(async () => (await tab.shown()).sort(), { intervals: [20, 50, 100] }).toEqual(expected);
  await expect(tab.title).toHaveValue(list.title);
  await expect(tab.page.getByRole('alert')).toBeEmpty();
}

test.describe.configure({ mode: 'parallel' });

for (let from = FIRST; from <= LAST; from += SEEDS_IN_A_TEST) {
  const to = Math.min(LAST, from + SEEDS_IN_A_TEST - 1);
  test(`seeds ${from}-${to}: what was typed is stored, and each tab stays in its list`, async ({
    context,
    otherBrowser,
    todoUrl,
  }) => {
    test.setTimeout(180_000 + 30_000 * (to - from));
    const work = await createList(context, todoUrl, 'work');
    const home = await createList(context, todoUrl, 'home');
    const lists = [work, home];
    const device = await slowDown(await otherBrowser(), 150);
    const far = await TodoTab.open(device, await home.witness.link());
    await far.expectToShow('first');
    await far.page.goto(await work.witness.link());
    await expect(far.title).toHaveValue('work');
    const users = [
      new User('a', await TodoTab.open(context, work.witness.page.url()), lists, work),
      new User('b', await TodoTab.open(context, await home.witness.link()), lists, home),
      new User('c', far, lists, work),
    ];
    for (let seed = from; seed <= to; seed += 1)
      await test.step(`seed ${seed}`, async () => {
        // oxlint-disable-next-line typescript/no-deprecated -- `sample` runs no plugins
        const steps = fc.sample(STEP, { seed, numRuns: 4 * users.length, unbiased: true });
        await Promise.all(
          users.map(async (user, at) => {
            for (const step of steps.slice(4 * at, 4 * at + 4))
              await user.take(step, at === seed % users.length);
            await user.tab.saved();
          }),
        );
        for (const list of lists) await expectToShow(list.witness, list, list.todos);
        for (const user of users) await expectToShow(user.tab, user.place.list, user.visible());
      });
  });
}
