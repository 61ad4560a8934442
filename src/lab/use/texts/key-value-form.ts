export const key = 'Key';
export const value = 'Value';
export const setAbsent = 'Set absent';
export const expected = 'Expected';
export const expectAbsent = 'Expect absent';

export const get = 'Get';
export const consistency = 'Read consistency';
export const linearizable = 'linearizable';
export const local = 'local';
export const put = 'Put';
export const remove = 'Delete';
export const putCutOff = 'Write while cut off';

export const moreOfRaft = 'Compare-and-swap, ephemeral keys';
export const compareAndSet = 'Compare and swap';
export const putEphemeral = 'Put ephemeral';
export const aboutEphemeral = 'An ephemeral key is deleted when this tab closes or reloads.';

export const hints = {
  raft: 'Any tab accepts requests. The leader commits a write once a majority has stored it.',
  abd: 'ABD registers need no leader. Their keys are separate from Raft’s.',
  custom: 'Your algorithm handles these requests. Its keys are separate from Raft’s.',
};
