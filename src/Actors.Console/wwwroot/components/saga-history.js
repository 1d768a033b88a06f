// Combines the plan of a saga with its history.

const unfinished = ['running', 'waiting', 'compensating'];

/**
 * Returns the steps of the plan, each with its latest call, and with the latest call that undid it.
 * A call has a status for its icon, a text, and what is known of its attempt, duration and error.
 */
export function stepsOf(saga, plan, history) {
  return plan.steps.map(step => {
    const hasNothingToUndo = step.class === 'compensatable' && !step.undo;
    if (hasNothingToUndo && step.status === 'current' && saga.direction === 'backward') {
      return { ...step, hasNothingToUndo, call: { status: 'stopped', text: 'outcome unknown' }, undo: null };
    }

    return {
      ...step,
      hasNothingToUndo,
      call: step.do ? callOf(saga, step, 'do', history) : null,
      undo: callOf(saga, step, 'undo', history) ?? (step.status === 'to-undo' ? { status: 'pending', text: 'pending' } : null),
    };
  });
}

function callOf(saga, step, op, history) {
  const isUndo = op === 'undo';
  const isCurrent = (saga.step === step.name || step.status === 'current') && isUndo === (saga.direction === 'backward');
  const index = history.findLastIndex(entry => entry.step === step.name && entry.op === op && entry.outcome !== 'stuck');
  const { outcome, attempt, at, code, detail, item } = history[index] ?? {};
  if (isCurrent) {
    const current = currentCall(saga, step, isUndo);
    const attemptsMax = (isUndo ? step.undoRetry : step.retry)?.attempts;
    // The last entry of a loop can be about an item that has ended since.
    const isOwn = item === step.items?.current;
    if (current) return { attempt: isOwn ? attempt : undefined, attemptsMax, at, item: step.items?.current, ...current };
  }

  // The history may have dropped the entry. A saga that compensates has not reached its other steps that are not done.
  const wasPassed = outcome === 'skipped' || (!isUndo && step.status === 'not-done' && saga.direction === 'forward');
  const duration = step.durationSeconds === undefined ? undefined : step.durationSeconds * 1000;
  if (wasPassed) return { ...passedCall(step, history, at, detail), took: duration };
  if (!outcome) return !isUndo && ['to-undo', 'undone'].includes(step.status) ? { status: 'stopped', text: 'interrupted' } : null;
  const decision = step.class === 'condition' ? saga.result?.[step.name] : undefined;
  if (decision !== undefined) return { status: 'done', text: decision ? 'yes' : 'no', at };

  const took = isUndo ? Date.parse(at) - Date.parse(history[Math.max(0, index - 1)].at) : duration;
  const text = outcome === 'done' && !isUndo ? textOfDone(saga, step, took) : undefined;
  if (text) return { status: 'done', text, took: step.class === 'query' ? undefined : took, at };
  return outcome === 'done'
    ? { status: isUndo ? 'undone' : 'done', text: isUndo ? 'undone' : 'done', took, attempt, at }
    : { status: 'stopped', text: outcome, took, attempt, at, code, detail, item };
}

/**
 * What a step that calls no target has done.
 * @param {{ result?: Record<string, unknown> }} saga
 * @param {{ name: string, class: string, anyOf?: string[], event?: string, failCode?: string }} step
 * @param {number} [took]
 */
function textOfDone(saga, step, took) {
  if (step.event) return 'emitted';
  if (step.failCode) return 'passed';
  if (step.class === 'hold') return 'acquired';
  if (step.anyOf && saga.result?.[step.name]) return `got ${saga.result[step.name]}`;
  return step.class === 'wait' && took !== undefined ? 'waited' : undefined;
}

/** A step without which the saga went on, with its last refusal if it had one. */
function passedCall(step, history, at, why) {
  const { code, detail, attempt } = history.findLast(entry => entry.step === step.name && entry.op === 'do' && entry.code) ?? {};
  return { status: 'stopped', text: 'not done', at, attempt, code, detail, why };
}

function currentCall({ status, error, waitsFor }, step, isUndo) {
  // The detail of the error is shown above the steps.
  const code = error?.step === step.name ? error.code : undefined;
  if (status === 'stuck' && !code) return { status: 'waiting', text: 'not done yet' };
  if (status === 'stuck') return { status: 'attention', text: 'stuck', code };
  if (status === 'terminated') return { status: 'stopped', text: 'terminated', code };
  if (status === 'waiting') return { status: 'waiting', text: 'waiting', code };
  if (status === 'paused') return { status: 'waiting', text: 'paused' };
  if (waitsFor === 'lock') return { status: 'waiting', text: step.class === 'hold' ? 'waiting' : 'waiting for the lock' };
  if (waitsFor === 'child' && code) return { status: 'attention', text: 'a child is stuck' };
  if (waitsFor === 'child') return { status: 'waiting', text: step.items ? 'waiting for its children' : 'waiting for its child' };
  if (step.anyOf) return { status: 'waiting', text: 'waiting for one of its signals' };
  if (step.class === 'wait') return { status: 'waiting', text: step.do === 'signal' ? 'waiting for its signal' : 'waiting' };
  if (!unfinished.includes(status)) return null;
  if (error && !isUndo) return { status: 'waiting', text: 'retrying', code };
  return { status: isUndo ? 'undoing' : 'active', text: isUndo ? 'undoing' : 'running' };
}
