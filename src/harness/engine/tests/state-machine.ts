import type { WriteResult } from '../../../shared/base/results.ts';
import type { TestClient } from '../client.ts';
import type { TestRun } from '../test-run.ts';
import { reasonOf } from '../words.ts';

const ALONE = 20;
const RACERS = 5;
const EACH = 8;
/** The attempt limit for each racing client, which often loses to the others. */
const MAX_TRIES = 2000;

export async function stateMachine(run: TestRun): Promise<void> {
  await (run.module === null ? withTransactions(run) : withSwaps(run));
}

/**
 * A user's algorithm has no transactions, so one key holds the whole sequence. It has no sessions either, so a swap
 * that competes with another may have an unknown outcome.
 */
async function withSwaps(run: TestRun): Promise<void> {
  const key = run.key('sequence');
  const first = run.client('appender');
  for (let count = 0; count < ALONE; count += 1) {
    const result = await first.cas(key, sequenceOf(count), sequenceOf(count + 1));
    run.expect(!isRefusal(result), `number ${count} was rejected, although no other client was writing`);
    run.need(result.outcome === 'ok' || isRefusal(result), `an append did not complete: ${reasonOf(result)}`);
  }
  run.step(`one client appended ${ALONE} numbers in sequence`);
  run.progress(0.5, 'racing');
  const total = ALONE + RACERS * EACH;
  const won = new Set<number>();
  const race = async (client: TestClient): Promise<void> => {
    for (let tries = 0; tries < MAX_TRIES; tries += 1) {
      const read = await client.get(key);
      run.need(read.outcome === 'ok', `a racing client could not read: ${reasonOf(read)}`);
      const count = read.value?.split(' ').length ?? 0;
      if (count >= total) return;
      if ((await client.cas(key, read.value, sequenceOf(count + 1))).outcome !== 'ok') continue;
      run.expect(!won.has(count), `two clients appended at position ${count}`);
      won.add(count);
    }
    run.need(false, `the sequence was not complete after ${MAX_TRIES} swaps of one client`);
  };
  await Promise.all(Array.from({ length: RACERS }, (_, number) => race(run.client(`racer ${number + 1}`))));
  run.step(`${RACERS} racing clients appended ${total - ALONE} numbers: none lost, none repeated`);
}

function sequenceOf(count: number): string | null {
  return count === 0 ? null : Array.from({ length: count }, (_, place) => fibonacci(place)).join(' ');
}

function isRefusal(result: WriteResult): boolean {
  return result.outcome === 'failed' && result.code === 'assertion';
}

/**
 * Each transaction asserts the sequence's length and appends the next Fibonacci number, so two clients cannot both
 * append at the same position.
 */
async function withTransactions(run: TestRun): Promise<void> {
  const alone = new Sequence(run, 'alone');
  const client = run.client('appender');
  for (let count = 0; count < ALONE; count += 1) {
    run.expect(
      await alone.append(client, count),
      `number ${count} was rejected, although no other client was writing`,
    );
    run.progress(count / ALONE / 2, `${count + 1} of ${ALONE} numbers`);
  }
  await alone.verify(ALONE);
  run.step(`one client appended ${ALONE} numbers in sequence`);
  run.expect(!(await alone.append(client, 3)), 'a transaction that asserted an old version was applied');
  run.step('a transaction that asserted an old version changed nothing');

  const raced = new Sequence(run, 'raced');
  const won = await Promise.all(
    Array.from({ length: RACERS }, (_, number) => raced.race(`racer ${number + 1}`, EACH)),
  );
  const places = won.flat().sort((a, b) => a - b);
  run.expect(
    places.every((place, position) => place === position),
    `racing clients appended at positions ${places.join(', ')}: some are duplicated or missing`,
  );
  await raced.verify(places.length);
  run.step(`${RACERS} racing clients appended ${places.length} numbers: none lost, none repeated`);
}

class Sequence {
  readonly #version: string;

  constructor(
    private readonly run: TestRun,
    private readonly name: string,
  ) {
    this.#version = run.key(`${name}-version`);
  }

  #item(place: number): string {
    return this.run.key(`${this.name}-${place}`);
  }

  /** Appends the next number if the sequence has length `count`. Otherwise changes nothing and returns false. */
  async append(client: TestClient, count: number): Promise<boolean> {
    const result = await client.putIf(this.#version, count === 0 ? null : String(count), [
      { put: this.#item(count), value: fibonacci(count) },
      { put: this.#version, value: String(count + 1) },
    ]);
    if (result.outcome === 'ok') return true;
    this.run.need(isRefusal(result), `an append did not complete: ${reasonOf(result)}`);
    return false;
  }

  /** Appends `wanted` numbers while competing with other clients. Returns their positions. */
  async race(racer: string, wanted: number): Promise<number[]> {
    const client = this.run.client(racer);
    const places: number[] = [];
    for (let tries = 0; places.length < wanted; tries += 1) {
      this.run.need(tries < MAX_TRIES, `${racer} lost ${MAX_TRIES} times in a row`);
      const version = await client.get(this.#version);
      this.run.need(version.outcome === 'ok', `${racer} could not read the version: ${reasonOf(version)}`);
      const count = Number(version.value ?? 0);
      if (await this.append(client, count)) places.push(count);
    }
    return places;
  }

  /** Checks that every node has exactly these numbers. */
  async verify(count: number): Promise<void> {
    for (const member of this.run.members) {
      const client = this.run.client(`reader at ${member}`, { at: [member] });
      const version = await client.get(this.#version);
      this.run.need(version.outcome === 'ok', `${member} could not read: ${reasonOf(version)}`);
      this.run.expect(version.value === String(count), `${member} has a count other than ${count}`);
      for (let place = 0; place <= count; place += 1) {
        const expected = place < count ? fibonacci(place) : null;
        const read = await client.get(this.#item(place));
        this.run.need(read.outcome === 'ok', `${member} could not read: ${reasonOf(read)}`);
        this.run.expect(
          read.value === expected,
          `${member} has the wrong number at position ${place}: expected ${expected ?? 'none'}`,
        );
      }
    }
  }
}

/** Returns the Fibonacci number at position `place` of the sequence 0, 1, 1, 2, 3, … */
function fibonacci(place: number): string {
  let one = 0n;
  let next = 1n;
  // oxlint-disable-next-line tabraft/one-statement-a-line -- each new value needs the other old one
  for (let at = 0; at < place; at += 1) [one, next] = [next, one + next];
  return String(one);
}
