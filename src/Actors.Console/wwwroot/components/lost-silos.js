import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { DetailsTable } from './layout.js';
import { Status } from './status.js';

/**
 * The silos that were lost lately.
 * @param {{ silos?: { address: string, host?: string, lostAt: string }[] }} props
 */
export function LostSilos({ silos = [] }) {
  if (silos.length === 0) return null;
  return html`
    <div class="second store"><h2>Lost in the last 24 hours</h2>
      <p class="soft">These silos did not shut down: they crashed, were killed or stopped responding.</p></div>
    <${DetailsTable} label="Lost silos" kind="lost-silos">
      <thead><tr><th>Silo</th><th>Status</th><th class="w1">Host</th><th class="number">Lost</th></tr></thead>
      <tbody>${silos.map(silo => html`<tr key=${silo.address}>
        <td class="name plain">${silo.address}</td><td><${Status} status="stopped">lost<//></td><td class="w1 cut">${silo.host}</td>
        <td class="number soft"><${Since} at=${silo.lostAt} suffix=" ago" /></td></tr>`)}</tbody>
    <//>`;
}
