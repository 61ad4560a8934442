const START_ANEW =
  'The latest bookings may be lost, so a seat could be sold twice. If the others come back, there will be ' +
  'two versions, so wait for them if you can. Start anew without them?';
const DROP_WRITES = 'Bookings made in this version will survive only in a backup. Join the other version?';

// The other kinds of advice need no button, because `status.message` says what to do.
const STEPS = {
  reload: { label: 'Reload', run: () => location.reload() },
  'start-anew': { label: 'Start anew', question: START_ANEW, run: (cluster) => cluster.startAnew() },
  'join-other-side': { label: 'Join the other version', run: (cluster) => cluster.joinOtherSide() },
  'drop-writes': {
    label: 'Join the other version',
    question: DROP_WRITES,
    run: (cluster) => cluster.joinOtherSide({ dropWrites: true }),
  },
  'dismiss-fork': { label: 'Dismiss', run: (cluster) => cluster.dismissFork() },
};

/** Warns before an essential tab closes, and offers the step that the status advises. */
export function showRecovery(cluster) {
  const button = document.getElementById('step');
  const rollbackLink = document.getElementById('rollback');
  const tabLine = document.getElementById('tab');

  function update() {
    const { advice, fork, isEssential, name } = cluster.status;
    button.textContent = STEPS[advice]?.label;
    button.hidden = !(advice in STEPS);
    // The messages in other tabs call this tab by its name. The other side of a fork uses the same names.
    tabLine.textContent = name && !fork?.isOtherSideOpen ? `This is tab ${name}.` : '';
    if (isEssential) tabLine.append(' Keep it open, because others depend on it.');
  }

  async function takeStep() {
    const { question, run } = STEPS[cluster.status.advice];
    if (question === undefined || confirm(question)) await run(cluster);
    await offerRollback();
  }

  /** A rollback is a backup of the data that a recovery has replaced. */
  async function offerRollback() {
    const [newest] = await cluster.rollbacks();
    if (!newest) return;
    URL.revokeObjectURL(rollbackLink.href);
    rollbackLink.href = URL.createObjectURL(newest.backup);
    rollbackLink.hidden = false;
  }

  addEventListener('beforeunload', (event) => cluster.status.isEssential && event.preventDefault());
  button.addEventListener('click', () => takeStep().catch(({ message }) => alert(message)));
  cluster.addEventListener('change', update);
  update();
  void offerRollback();
}
