import { useData } from './data.js';
import { useRefusal } from './rights.js';

/** Returns the counts of the whole cluster. It has no data for a caller who may not see them. */
export const useOverview = () => useData(useRefusal('cluster:see:*') ? null : '/v1/overview', 2);

/** Returns the entity types with their commands, and the names of the saga definitions. */
export function useCatalog() {
  const types = useData('/v1/entity-types', 60).data?.items ?? [];
  const plans = useData('/v1/saga-definitions', 60).data?.items ?? [];
  return { types, definitions: [...new Set(plans.map(plan => plan.definition))] };
}
