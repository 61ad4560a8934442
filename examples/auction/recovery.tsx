import { useEffect, useState } from 'react';
import type { Advice, Cluster } from 'tabraft';

type Room = Pick<Cluster, 'status' | 'startAnew' | 'joinOtherSide' | 'dismissFork' | 'rollbacks'>;

interface Step {
  label: string;
  /** Says what the step can lose. */
  question?: string;
  run: (room: Room) => Promise<void> | void;
}

// The other kinds of advice need no button, because `status.message` says what to do.
const STEPS: Partial<Record<Advice, Step>> = {
  reload: { label: 'Reload', run: () => location.reload() },
  'start-anew': {
    label: 'Start anew',
    question:
      'The latest changes may be lost. If the others come back, there will be two versions, ' +
      'so wait for them if you can. Start anew without them?',
    run: (room) => room.startAnew(),
  },
  'join-other-side': { label: 'Join the other version', run: (room) => room.joinOtherSide() },
  'drop-writes': {
    label: 'Join the other version',
    question: 'Changes made in this version will survive only in a backup. Join the other version?',
    run: (room) => room.joinOtherSide({ dropWrites: true }),
  },
  'dismiss-fork': { label: 'Dismiss', run: (room) => room.dismissFork() },
};

/**
 * Warns before an essential tab closes, and offers the step that the status advises. Render it next to
 * `status.message`, in a component that calls `useStatus`.
 */
export function Recovery({ room }: { room: Room }) {
  const { advice, fork, isEssential, name } = room.status;
  const step = advice && STEPS[advice];
  const rollbackUrl = useRollbackUrl(room, advice);

  useEffect(() => {
    const ask = (event: Event) => room.status.isEssential && event.preventDefault();
    addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [room]);

  async function take({ question, run }: Step) {
    if (question !== undefined && !confirm(question)) return;
    try {
      await run(room);
    } catch (error) {
      alert((error as Error).message);
    }
  }

  return (
    <div className="recovery">
      {step && <button onClick={() => void take(step)}>{step.label}</button>}
      {rollbackUrl && (
        <a href={rollbackUrl} download="rollback.jsonl">
          Download the replaced version
        </a>
      )}
      {/* The messages in other tabs call this tab by its name. The other side of a fork uses the same names. */}
      <small>
        {name && !fork?.isOtherSideOpen && `This is tab ${name}.`}{' '}
        {isEssential && 'Keep it open, because others depend on it.'}
      </small>
    </div>
  );
}

/** A rollback is a backup of the data that a recovery has replaced. */
function useRollbackUrl(room: Room, advice: Advice | null) {
  const [url, setUrl] = useState('');
  useEffect(() => {
    room.rollbacks().then(
      ([newest]) => setUrl(newest ? URL.createObjectURL(newest.backup) : ''),
      () => setUrl(''),
    );
  }, [room, advice]);
  useEffect(() => (url ? () => URL.revokeObjectURL(url) : undefined), [url]);
  return url;
}
