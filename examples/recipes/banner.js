// A button for the step that `status.advice` recommends. Show `status.message` next to it.

const LOSE = 'Changes made in this version will survive only in a backup. Join the other version?';
const GONE =
  'The latest changes may be lost, so something that was already given out can be given out again. ' +
  'If the others come back, there will be two versions. Start anew without them?';
// A closed laptop is usually back soon, and starting anew without it would split the room.
const PATIENCE_MS = 3 * 60_000;

// `wait`, `follow-message` and `ask-owner` need no button, because the message says it all.
const BUTTONS = {
  reload: ['Reload', () => location.reload()],
  'start-anew': ['Start anew', (room) => confirm(GONE) && room.startAnew()],
  'join-other-side': ['Join', (room) => room.joinOtherSide()],
  'drop-writes': ['Join anyway', (room) => confirm(LOSE) && room.joinOtherSide({ dropWrites: true })],
  'dismiss-fork': ['Dismiss', (room) => room.dismissFork()],
};

export function showBanner(room) {
  const button = document.createElement('button');
  const link = document.createElement('a');
  document.querySelector('header').append(button, ' ', link);
  let shown;
  let timer;

  function update() {
    const { advice } = room.status;
    if (advice === shown) return;
    shown = advice;
    const [label, act] = BUTTONS[advice] ?? [];
    button.textContent = label;
    button.onclick = () => Promise.resolve(act(room)).catch(console.warn); // the status then has new advice
    button.hidden = !label || advice === 'start-anew';
    clearTimeout(timer);
    if (advice === 'start-anew') timer = setTimeout(() => (button.hidden = false), PATIENCE_MS);
    if ('rollbacks' in room) offerRollback().catch(console.warn); // a guest has none
  }

  async function offerRollback() {
    const [newest] = await room.rollbacks();
    if (!newest) return;
    URL.revokeObjectURL(link.href);
    link.href = URL.createObjectURL(newest.backup);
    link.download = 'rollback.jsonl';
    link.textContent = 'Download the replaced version';
  }

  room.addEventListener('change', update);
  update();
}
