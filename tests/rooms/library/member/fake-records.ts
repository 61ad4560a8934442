import type { RecordStore } from '../../../../src/rooms/library/common/room-records.ts';

export function fakeRecords(): RecordStore {
  const stored = new Map<string, unknown>();
  const find = (name: string, clusterId: string) => stored.get(`${clusterId}/${name}`) as never;
  return {
    read: (name, clusterIds) => Promise.resolve(clusterIds.map((clusterId) => find(name, clusterId))),
    readAll: () => Promise.reject(new Error('This fake cannot list its records.')),
    update: (name, clusterId, change) => {
      stored.set(`${clusterId}/${name}`, change(find(name, clusterId)));
      return Promise.resolve();
    },
  };
}
