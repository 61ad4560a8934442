export const key = 'Key';
export const value = 'Value';
export const setAbsent = 'Set absent';
export const expected = 'Expected';
export const expectAbsent = 'Expect absent';

export const get = 'Get';
export const consistency = 'Consistency of Get';
export const linearizable = 'linearizable';
export const local = 'local';
export const put = 'Put';
export const remove = 'Delete';
export const putCutOff = 'Write while cut off';

export const moreOfRaft = 'Compare and set, keys of this tab';
export const compareAndSet = 'Compare and set';
export const ephemeral = 'Put only while this tab is open';

export const raftHint = 'Any tab takes the request. Its leader confirms it once a majority has stored it.';
export const abdHint = 'Registers need no leader. Their keys are others than those of Raft’s log.';
