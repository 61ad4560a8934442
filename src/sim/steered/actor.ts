import { encodeTransaction } from '../../core/kv/instruction.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import type { OperationResult } from '../../core/raft/message.ts';
import { leaderTimeoutTicks } from '../../core/raft/pace.ts';
import { ownKind } from '../../core/raft/state.ts';
import { decodeReply, encodeEnvelope } from '../../core/session/envelope.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { OperationResponse } from '../../node/contract/contract.ts';
import { NodeOperations } from '../../node/operations/node-operations.ts';
import type { Failure } from '../../shared/base/results.ts';
import type { SimNode } from '../nodes/node.ts';
import { nameOf, type World } from '../world/world.ts';
import type { Act } from './script.ts';

/** The extra delay of a message that a person has delayed. */
export const DELAY_MS = 1000;

/** Receives the result of a user's act, or null if the act has none. */
export type Done = (response: OperationResponse | null) => void;

export const rejection = (code: 'invalid' | 'not-running' | 'assertion', reason: string): Failure => ({
  outcome: 'failed',
  code,
  reason,
});

/** Applies a person's acts to a world. An impossible act fails, and changes nothing. */
export class Actor {
  /** The person's fault rules. They outlive the restarts of nodes. */
  rules: readonly FaultRule[] = [];

  onStart(node: SimNode): void {
    if (this.rules.length > 0) this.#applyRules(node);
  }

  /** Calls `done` once, unless the node crashes first. */
  perform(world: World, act: Act, done: Done): void {
    const { flights } = world.network;
    switch (act[0]) {
      case 'set-rules':
      case 'clear-rules':
        this.#setRules(world, rulesAfter(this.rules, act));
        break;
      case 'heal':
        world.nemesis.healAll();
        break;
      case 'drop':
        flights.delete(act[1]);
        break;
      case 'delay': {
        const flight = flights.get(act[1]);
        if (flight !== undefined) flight.arrivesAt += DELAY_MS;
        break;
      }
      default: {
        const node = findNode(world, act[1]);
        if (node === undefined) done(rejection('invalid', `There is no member "${act[1]}".`));
        else actOn(world, node, act, done);
        return;
      }
    }
    done(null);
  }

  #setRules(world: World, rules: readonly FaultRule[]): void {
    this.rules = rules;
    for (const node of world.members()) node.process.run(() => this.#applyRules(node));
  }

  #applyRules(node: SimNode): void {
    node.trace?.onRules(this.rules);
    node.setRules('person', this.rules);
  }
}

export function rulesAfter(
  rules: readonly FaultRule[],
  act: Act & { 0: 'set-rules' | 'clear-rules' },
): FaultRule[] {
  if (act[0] === 'clear-rules') return rules.filter(({ id }) => !act[1].includes(id));
  return [...rules.filter(({ id }) => !act[1].some((rule) => rule.id === id)), ...act[1]];
}

export function findNode(world: World, name: string): SimNode | undefined {
  return world.members().find(({ id }) => nameOf(id) === name);
}

type NodeAct = Exclude<Act, { 0: 'set-rules' | 'clear-rules' | 'heal' | 'drop' | 'delay' }>;

function actOn(world: World, node: SimNode, act: NodeAct, done: Done): void {
  const [kind, name] = act;
  if (world.isPlain && (kind === 'crash' || kind === 'restart')) node.disk.loseWrite();
  if (kind === 'restart') node.restart();
  else if (act[0] === 'slow-disk') node.disk.slowMs = act[2];
  else if (kind === 'wipe') {
    if (world.members().length === 1) {
      done(rejection('invalid', 'The last node cannot be wiped.'));
      return;
    }
    world.wipe(node);
  } else if (kind === 'crash') node.crash();
  else if (!node.isUp) {
    done(rejection('not-running', `${name} has crashed. Restart it first.`));
    return;
  } else {
    if (kind === 'resume') node.process.thaw();
    node.process.run(() => actInProcess(world, node, act, done));
    return;
  }
  done(null);
}

function actInProcess(world: World, node: SimNode, act: NodeAct, done: Done): void {
  const { driver, registers, raft } = node;
  const follow = node.trace?.operations.follow.bind(node.trace.operations) ?? null;
  const operations = new NodeOperations({ ...node.replica, clock: node.process, follow });
  switch (act[0]) {
    case 'write': {
      if (world.isPlain) {
        writeOnce(node, act, done);
        return;
      }
      operations.transact(
        (_, result) => done(result),
        0,
        { method: 'transact', command: encodeTransaction(act[2]), session: null },
        act[3],
      );
      return;
    }
    case 'read': {
      const committed = world.invariants.commitIndex;
      const onRead: Done = (response) => {
        // The history is checked first, because its violation names the stale value.
        done(response);
        if (response?.outcome === 'ok') world.invariants.onRead(node, committed);
      };
      operations.items(onRead, { method: 'items', of: act[2], consistency: 'linearizable' }, act[3]);
      return;
    }
    case 'local-read': {
      operations.items(done, { method: 'items', of: act[2], consistency: 'local' }, 0);
      return;
    }
    case 'write-register': {
      operations.writeRegister(done, { method: 'writeRegister', key: act[2], value: act[3] }, act[4]);
      return;
    }
    case 'read-register': {
      operations.readRegister(done, { method: 'readRegister', key: act[2] }, act[3]);
      return;
    }
    case 'promote':
    case 'remove':
    case 'transfer': {
      const [kind, , name, timeoutMs] = act;
      const id =
        findNode(world, name)?.id ?? world.configuration().members.find((one) => nameOf(one.id) === name)?.id;
      if (id === undefined) {
        done(rejection('invalid', `There is no member "${name}".`));
        return;
      }
      const onResult = (result: OperationResult): void => done(responseOf(result));
      if (kind === 'transfer') driver.request({ kind, to: id }, timeoutMs, onResult);
      else driver.changeMembers([{ kind, id }], timeoutMs, onResult);
      return;
    }
    case 'campaign':
    case 'time-out':
      if (ownKind(raft) !== 'voter') {
        done(rejection('invalid', 'Only a voter can be elected.'));
        return;
      }
      if (act[0] === 'campaign' || world.isPlain) driver.campaign();
      else if (raft.leadership === null)
        driver.skipTicks(
          Math.max(1, leaderTimeoutTicks(raft) - raft.election.elapsedTicks - driver.deferredTicks),
        );
      break;
    case 'invoke':
      done(rejection('invalid', 'This run has no module. Select Yours.'));
      return;
    case 'pause':
    case 'resume':
      driver[act[0]]();
      registers?.[act[0]]();
      break;
    default:
      driver.compact();
  }
  done(null);
}

/** Without a session, the write is a single log entry, and is never retried. */
function writeOnce(
  { driver }: SimNode,
  [, , instructions, timeoutMs]: Act & { 0: 'write' },
  done: Done,
): void {
  const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction(instructions) });
  driver.request({ kind: 'command', command, repeatable: false }, timeoutMs, (result) => {
    const reply = result.outcome === 'ok' ? decodeReply(result.value) : null;
    const isRefused = reply?.kind === 'done' && !decodeResult(reply.value).applied;
    done(isRefused ? rejection('assertion', 'A condition failed: nothing was changed.') : responseOf(result));
  });
}

function responseOf(result: OperationResult): OperationResponse {
  return result.outcome === 'ok' ? { outcome: 'ok', index: result.index, term: result.term } : result;
}
