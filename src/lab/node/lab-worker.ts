import type { PageConfig } from '../../shared/config/schema.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { statusKeyOf, WorkerMain, type HostedParts, type NodeKind } from '../../node/worker-main.ts';
import type { StoredIdentity } from '../../node/platform/stores.ts';
import { after, wallClock } from '../../shared/base/clock.ts';
import { whyNoPrivateFiles } from '../../node/storage/private-files.ts';
import { deleteStoredTrace, openOpfsTrace } from '../../instruments/trace/log/opfs-store.ts';
import { countRun, deleteRunCount } from '../../instruments/trace/log/run-counter.ts';
import { sample } from '../../instruments/trace/events/sample.ts';
import { MemoryTrace, type ChunkUse, type TraceStore } from '../../instruments/trace/log/store.ts';
import { Tracer } from '../../instruments/trace/log/tracer.ts';
import {
  liveRole,
  type KnownContent,
  type LabNodeApi,
  type LabStatus,
  type StoredChunks,
  type WatchedByPages,
  type WatchedEvents,
} from './contract.ts';
import { deleteDisk } from './custom/disk.ts';
import { storageExcerpt } from './excerpt.ts';
import { activityOf } from './idle.ts';
import { LabNode } from './lab-node.ts';
import type { WorkerPlatform } from '../../node/platform/platform.ts';

/** Starts lab nodes, and manages their traces and fault rules. */
class LabKind implements NodeKind<LabNode, LabStatus, PageConfig> {
  #tracer: Tracer | null = null;
  #rules: readonly FaultRule[] = [];
  #node: LabNode | null = null;

  async start(parts: HostedParts<PageConfig>): Promise<LabNode> {
    const tracer = await this.#openTrace(parts);
    this.#tracer = tracer;
    try {
      this.#node = await LabNode.start({ ...parts, tracer });
    } catch (error) {
      // The node failed to start, so close the trace here. Its files could not be deleted while they are open.
      tracer?.log.close();
      this.#tracer = null;
      throw error;
    }
    this.#node.setRules(this.#rules);
    return this.#node;
  }

  statusKey(snapshot: LabStatus, isPageVisible: boolean): unknown {
    return [...statusKeyOf(snapshot), snapshot.registers, isPageVisible && activityOf(snapshot.detail)];
  }

  async wipe({ clusterId, memberId }: StoredIdentity): Promise<void> {
    await deleteStoredTrace(clusterId, memberId);
    await deleteRunCount(clusterId, memberId);
    await deleteDisk({ clusterId, memberId });
  }

  setRules(rules: readonly FaultRule[]): void {
    this.#rules = rules;
    this.#node?.setRules(rules);
  }

  eventsBehind(after: number, limit: number): WatchedEvents {
    if (this.#tracer === null) return { events: [], skipped: 0, after, last: 0, now: null };
    const { log, seq: last } = this.#tracer;
    const events = log.recent(after);
    const covered = (events[0]?.seq ?? last + 1) - 1;
    return { ...sample(events, limit), after: Math.max(after, covered), last, now: this.#tracer.now() };
  }

  traceChunks(after: number, use: ChunkUse): StoredChunks | null {
    if (this.#tracer === null) return null;
    const { log, seq: newest } = this.#tracer;
    log.flush();
    return { chunks: log.chunks(after, use), newest };
  }

  /** Returns null if tracing is off or the trace storage cannot be opened. The node runs either way. */
  async #openTrace(parts: HostedParts<PageConfig>): Promise<Tracer | null> {
    const { memberId, config, onNotice } = parts;
    const warn = (text: string): void => onNotice({ level: 'warning', text });
    if (!config.trace.enabled) return null;
    try {
      return new Tracer(memberId, await openTraceStore(parts), {
        now: wallClock,
        deviceNow: () => Date.now(),
        after,
        onFailure: (reason) => warn(`The trace can no longer be stored: ${reason}`),
      });
    } catch (error) {
      warn(`Tracing is off because the trace storage cannot be opened: ${messageOf(error)}.`);
      return null;
    }
  }
}

async function openTraceStore({
  clusterId,
  memberId,
  config,
  onNotice,
}: HostedParts<PageConfig>): Promise<TraceStore> {
  const { bytes } = config.trace;
  if (config.storage.kind === 'memory') return new MemoryTrace(bytes);
  const why = await whyNoPrivateFiles();
  if (why === null) return openOpfsTrace(clusterId, memberId, bytes);
  const text = `OPFS is unavailable (${why}). This tab keeps its trace in memory until it is closed or reloaded.`;
  onNotice({ level: 'info', text });
  return new MemoryTrace(bytes, null, await countRun(clusterId, memberId));
}

/** The calls that the lab's worker offers to its page. */
export function createLabWorker(platform: WorkerPlatform): LabNodeApi {
  const kind = new LabKind();
  const host = new WorkerMain<LabNode, LabStatus, PageConfig>(platform, kind, true);

  function watchEvents(after: number, limit: number, known: KnownContent): WatchedByPages | null {
    const snapshot = host.status();
    if (snapshot === null) return null;
    const { role, term, leader, detail } = snapshot;
    const told = host.node.content(known);
    const state = {
      role: liveRole(role),
      term,
      leader,
      detail: { ...detail, copy: told.copy, restored: told.restored },
    };
    return { ...kind.eventsBehind(after, limit), state, content: told.content };
  }

  return {
    ...host.api,
    setSeen: (isPageVisible) => host.setSeen(isPageVisible),
    setRules: (rules) => kind.setRules(rules),
    openSession: (timeoutMs) => host.node.openSession(timeoutMs),
    log: (from, to) => host.node.log(from, to),
    excerpt: async (filter, limit, valueLength, isOfModule) =>
      isOfModule === true
        ? storageExcerpt(host.node.custom.values, filter, limit, valueLength)
        : host.node.excerpt(filter, limit, valueLength),
    captureStates: (consistency, timeoutMs) => host.node.captureStates(consistency, timeoutMs),
    capturedStates: (capture, from) => host.node.capturedStates(capture, from),
    change: (what, name, timeoutMs) => host.node.change(what, name, timeoutMs),
    ping: (name, timeoutMs) => host.node.ping(name, timeoutMs),
    customStatus: (timeoutMs) => host.node.custom.status(timeoutMs),
    stallDisk: (ms) => {
      host.node.custom.stallDisk(ms);
      return { outcome: 'ok' };
    },
    answer: () => undefined,
    watchEvents,
    recording: () => host.node.recording(),
    traceChunks: (from, use) => kind.traceChunks(from, use),
    pause: () => host.node.pause(),
    resume: () => host.node.resume(),
    campaign: () => host.node.campaign(),
    takeSnapshot: (timeoutMs, awaited) => host.node.takeSnapshot(timeoutMs, awaited),
  };
}
