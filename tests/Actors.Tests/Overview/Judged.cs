using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Overview;
using Actors.Sagas;

namespace Actors.Tests.Overview;

/// <summary>Readings for the rules of health to judge.</summary>
internal static class Judged
{
    internal static readonly DateTimeOffset Now = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly SizeDescription Empty = new(0, 0);

    internal static UsageDescription Usage { get; } = new(Empty, Empty, Empty, null, null, null, null);

    internal static DatabaseDescription Database(string id = "a1", string role = "member")
        => new(id, "0-1023", Fault: null) { Role = role, LockSlots = "", Usage = Usage };

    internal static StoreDescription Store(params DatabaseDescription[] databases)
        => new() { Databases = [.. databases], BackupAge = TimeSpan.FromHours(25) };

    internal static SagaProblem Sagas(SagaStatus status, string code = "call-failed") => new()
    {
        Definition = "order",
        Status = status,
        Step = "charge",
        Direction = SagaDirection.Forward,
        Error = new SagaError("charge", code, "No."),
        Count = 1,
        HasMore = false,
        Id = "o-1",
        Since = Now,
    };

    internal static OverviewReading Reading(params SagaProblem[] problems)
    {
        var overview = new ClusterOverview
        {
            At = Now,
            Silos = ImmutableSortedDictionary<string, int>.Empty,
            Locks = new LockCounts(0, 0, 0),
            Roles = new RoleCounts(0, 0),
            Sagas = ImmutableSortedDictionary<SagaStatus, long>.Empty,
            SagaProblems = [.. problems],
            VacantRoles = [],
            VacantGroups = [],
            ContendedLocks = [],
        };
        return new OverviewReading(overview, [], []);
    }
}
