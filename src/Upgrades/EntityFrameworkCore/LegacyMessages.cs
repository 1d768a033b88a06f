using Actors.EntityFrameworkCore;

namespace Actors.Upgrades;

/// <summary>The messages that release 0.5.0 has saved in an outbox.</summary>
internal static class LegacyMessages
{
    /// <summary>
    /// Whether 0.5.0 may have delivered this start without deleting it. It did not tell the saga which message had started it. Its ids
    /// are random, and those of later releases are ordered by time.
    /// </summary>
    internal static bool MayHaveStartedUnnamed(OutboxMessage start) => start.Id.Version == 4;
}
