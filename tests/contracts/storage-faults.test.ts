import { Countdown, crashedFiles, fakeFiles } from '../../src/sim/disk/fake-files.ts';
import { openLogStorage } from '../../src/node/storage/wal/storage.ts';
import { storageFaults, type FaultyDisk } from './storage-faults-suite.ts';

const identity = { clusterId: 'cluster-of-tests', memberId: 'member-000000001' };

for (const maxDeadBytes of [0, Infinity]) {
  const options = { identity, mustExist: false, maxDeadBytes };
  let crashes = 0;
  const disk: FaultyDisk = (step) => {
    let files = fakeFiles();
    const afterPowerCut = (): Uint8Array[] => crashedFiles(files, (crashes += 1));
    return {
      open: () => {
        files = fakeFiles(afterPowerCut(), Object.assign(new Countdown(), { step }));
        return Promise.resolve(openLogStorage(files, options));
      },
      inspect: () => Promise.resolve(openLogStorage(fakeFiles(afterPowerCut()), options)),
    };
  };
  storageFaults(
    `a log in files, rewritten above ${maxDeadBytes} dead bytes,`,
    disk,
    maxDeadBytes === 0 ? 6 : 20,
  );
}
