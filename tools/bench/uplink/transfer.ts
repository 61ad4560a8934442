import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import type { JSHandle, Page } from 'playwright';
import type { Host, Route } from './network.ts';
import type { Observed, UplinkApp } from './page.ts';
import type { Upload, Workload } from './workloads.ts';

/** The library measures round trips every ten seconds, and should know the slow line before the transfer starts. */
const WARM_UP_MS = 11_000;
const SETTLE_TIMEOUT_MS = 60_000;
const POLL_MS = 200;

export interface Device {
  readonly host: Host;
  readonly page: Page;
}

interface Member extends Device {
  readonly app: JSHandle<UplinkApp>;
}

export interface TransferResult {
  /** Until the uploader's last write is acknowledged. */
  readonly acknowledgedMs: number;
  /** Until every member has the data. */
  readonly elapsedMs: number;
  /** All IP packets that the leader's device sent in that time. */
  readonly sentBytes: number;
  /** The router's longest pause, which shows whether a busy machine distorted the run. */
  readonly stallMs: number;
  readonly smallWrites: number;
  /** The slowest small write, except for those of the uploader and of a member on `lastLine`, which wait behind the upload. */
  readonly slowestWriteMs: number;
  readonly failures: Record<'elections' | 'lost locks' | 'false outages' | 'failed small writes', number>;
}

/** Forms a room on fast lines, slows them down, and runs the workload while all members work. */
export async function measureTransfer(
  { members: size, line, lastLine, actor, data, isOffice }: Workload,
  route: Route,
  addDevice: (neighbour?: Device) => Promise<Device>,
): Promise<TransferResult> {
  const newcomer = actor === 'newcomer' ? await addDevice() : null;
  const creator = await open(await addDevice(), '');
  const invitation = await creator.app.evaluate(({ room }) => room.invitation);
  if (newcomer !== null) await fillWithHistory(creator, data);
  const members = [creator];
  if (isOffice) members.push(await open(await addDevice(creator), invitation));
  while (members.length < size) members.push(await open(await addDevice(), invitation));
  // In an office, only the remote member's links all take the route.
  for (const member of isOffice ? members.slice(-1) : members) await untilSettled(member, route, size);

  for (const { host } of members) host.line = line;
  if (newcomer !== null) newcomer.host.line = line;
  const slowMember = lastLine && members.at(-1);
  if (slowMember) slowMember.host.line = lastLine;
  const stalls = monitorEventLoopDelay();
  stalls.enable();
  const work = await Promise.all(members.map(({ app }) => app.evaluateHandle((tab) => tab.startWork())));
  await pause(WARM_UP_MS);

  const { uplink } = (await withRole(members, 'leader')).host;
  const uploader = newcomer === null ? await withRole(members, actor) : null;
  const bytesBefore = uplink.offeredBytes;
  const startedAt = performance.now();
  if (uploader !== null) await upload(uploader, data);
  const acknowledgedMs = performance.now() - startedAt;
  if (newcomer !== null) members.push(await open(newcomer, invitation));
  await Promise.all(members.map(({ app }) => app.evaluate((tab, what) => tab.received(what), data)));
  const elapsedMs = performance.now() - startedAt;
  const sentBytes = uplink.offeredBytes - bytesBefore;
  const observed = await Promise.all(work.map((handle) => handle.evaluate((stop) => stop())));
  const bystanders = observed.filter((_, at) => members[at] !== uploader && members[at] !== slowMember);
  const slowestWriteMs = Math.max(...bystanders.map((each) => each.slowestWriteMs));
  return {
    acknowledgedMs,
    elapsedMs,
    sentBytes,
    slowestWriteMs,
    stallMs: Math.round(stalls.max / 1e6),
    ...totalsOf(observed),
  };
}

function totalsOf(observed: readonly Observed[]): Pick<TransferResult, 'smallWrites' | 'failures'> {
  const sum = (count: keyof Observed): number => observed.reduce((total, each) => total + each[count], 0);
  return {
    smallWrites: sum('smallWrites'),
    failures: {
      elections: Math.max(...observed.map(({ newTerms }) => newTerms)),
      'lost locks': sum('lostLocks'),
      'false outages': sum('outages'),
      'failed small writes': sum('failedWrites'),
    },
  };
}

async function open(device: Device, invitation: string): Promise<Member> {
  return {
    ...device,
    app: await device.page.evaluateHandle((link) => window.openUplinkApp(link), invitation),
  };
}

async function upload({ app }: Member, data: Upload): Promise<void> {
  await app.evaluate((tab, what) => tab.upload(what), data);
}

/** The earlier values are tiny, so a snapshot and the log after it contain the payload only once. */
async function fillWithHistory(member: Member, data: Upload): Promise<void> {
  for (const valueBytes of [4, 4, 4, 4, data.valueBytes]) await upload(member, { ...data, valueBytes });
}

async function untilSettled({ app }: Member, route: Route, size: number): Promise<void> {
  const deadline = performance.now() + SETTLE_TIMEOUT_MS;
  const expected = [route === 'direct' ? 'direct' : 'server', size] as const;
  while (!(await app.evaluate((tab, [path, members]) => tab.isSettled(path, members), expected))) {
    if (performance.now() > deadline) {
      const diagnosis = JSON.stringify(await app.evaluate(({ room }) => room.diagnose()));
      throw new Error(`The room did not settle with ${route} links: ${diagnosis}`);
    }
    await pause(POLL_MS);
  }
}

async function withRole(members: readonly Member[], role: string): Promise<Member> {
  for (const member of members)
    if ((await member.app.evaluate(({ room }) => room.status.role)) === role) return member;
  throw new Error(`The room has no ${role}.`);
}
