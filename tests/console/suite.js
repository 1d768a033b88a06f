// Opens the console of a server with the types of tests/Actors.Cluster.Tests/Browser: node suite.js URL [CHROMIUM] [FOLDER FOR PICTURES] [URL OF A SERVER THAT WANTS A TOKEN] [ITS OWNER'S TOKEN]
import { mkdirSync } from 'node:fs';
import { after, before } from 'node:test';
import { browser, output } from './browser.js';
import { create, end } from './data.js';

before(async () => {
  mkdirSync(output, { recursive: true });
  await create();
});
after(async () => {
  end();
  await browser.close();
});

await import('./pages.js');
await import('./use.js');
await import('./timers.js');
await import('./numbers.js');
await import('./outboxes.js');
await import('./windows.js');
await import('./problems.js');
await import('./sign-in.js');
await import('./doubt.js');
await import('./undecided.js');
await import('./family.js');
await import('./jobs.js');
