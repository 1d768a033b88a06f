import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';

const timeoutSeconds = 60;

/** Polls until the condition holds, and fails if it does not in time. */
export async function eventually(description, condition) {
  const deadline = performance.now() + timeoutSeconds * 1000;
  while (!await condition()) {
    assert.ok(performance.now() < deadline, `Timed out after ${timeoutSeconds} s waiting until ${description}.`);
    await setTimeout(50);
  }
}
