namespace Actors.Sagas;

/// <summary>Decides whether a saga that matches a filter now has also matched it at an earlier time. In doubt, it has not.</summary>
internal static class EarlierMatches
{
    /// <param name="filter">The filter, which the saga matches now.</param>
    /// <param name="saga">The saga.</param>
    /// <param name="writtenAt">When its row was last written.</param>
    /// <param name="asOf">The earlier time.</param>
    internal static bool IsKnown(ListSagas filter, SagaState saga, DateTimeOffset writtenAt, DateTimeOffset asOf)
    {
        if (writtenAt <= asOf) return true;

        // Each attempt can change an error or the time of a retry, and the row does not say when.
        if (filter.Code is not null || filter.IsRetrying) return false;

        // Leases, progress and steps are written all the time, and leave a saga in the filter of its status.
        if ((saga.StatusSince ?? saga.StartedAt) > asOf) return false;

        var needsSameVersion = saga.IsFinal() || filter.Step is not null;
        return !needsSameVersion || saga.UpdatedAt <= asOf;
    }
}
