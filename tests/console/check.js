import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** axe reports these only while their content overflows, which depends on the names and times that they show. */
function findScrollersWithoutFocus() {
  const focusable = 'a[href], :is(button, input, select, textarea):enabled, [tabindex="0"]';
  return [...document.querySelectorAll('main *')]
    .filter(element => getComputedStyle(element).overflowX === 'auto')
    .filter(element => !element.matches(focusable) && !element.querySelector(focusable))
    .map(element => element.outerHTML.slice(0, 120));
}

/** Fails if a person with a disability, or anybody on a phone, could not use the page. */
export async function check(page) {
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe);
  const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ['violations'] }));
  const width = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map(node => node.html).slice(0, 3).join(' ')}`);
  if (width > 0) found.push(`The page is ${width} px wider than the window.`);
  for (const element of await page.evaluate(findScrollersWithoutFocus)) found.push(`A keyboard cannot scroll ${element}`);
  assert.deepEqual(found, [], page.url());
}
