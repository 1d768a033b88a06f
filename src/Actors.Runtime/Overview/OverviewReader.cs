using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Upgrades;

namespace Actors.Overview;

/// <summary>Determines the overview from the store, and from the memory of all silos for what is not stored.</summary>
internal sealed class OverviewReader(
    StoreListings store,
    IGrainFactory grains,
    SiloCalls<ILockQueueService> silos,
    IClusterMembershipService membership,
    LostSiloWatch lostSilos,
    SubscriptionMonitor subscriptions,
    SelectionCheck selections,
    SagaRegistry registry,
    JobClasses jobs,
    TimeProvider time)
{
    private const int ItemsMax = 100;
    private const int ContendedMax = 10;

    private readonly SagaTotals _sagas = new(store, time);
    private readonly SagaGroups _groups = new(store, time);

    internal async Task<OverviewReading> ReadAsync()
    {
        var locks = CountLocksAsync();
        var contended = grains.GetGrain<ILockIndexGrain>("0").ListAsync(new ListLocks { State = LockFilter.Contended, Limit = ContendedMax }, CancellationToken.None);
        var vacantRoles = Scan(GrainTypes.Role, LeaderServices.Free, ItemsMax).ReadEach(store, Role).ToListAsync().AsTask();
        var vacantGroups = Scan(GrainTypes.PartitionGroup, PartitionState.Idle, RecordQuery.LimitMax)
            .ReadEach(store, Group).ToListAsync().AsTask();
        var measures = subscriptions.ReadAsync(CancellationToken.None);
        var roles = store.AskAsync(one => one.CountByStatusAsync(new RecordQuery { Kind = GrainTypes.Role }, CancellationToken.None));
        var stranded = FindStrandedAsync();
        var (sagas, endedCountedAt) = await _sagas.CountAsync();
        var jobKinds = await JobSearch.FindKindsAsync(store, CancellationToken.None);
        var storedJobs = jobKinds.Select(JobRules.NameOf);

        // A saga class can have the name of an earlier job.
        var onlyJobs = jobKinds.Except(registry.Names.Select(SagaKeys.Kind)).ToHashSet();
        var byIsJob = sagas.ToLookup(some => JobFacets.Read(some.Status) is not null || onlyJobs.Contains(some.Kind));

        var problems = await _groups.FindProblemsAsync(sagas);
        var overview = new ClusterOverview
        {
            At = time.GetUtcNow(),
            Silos = membership.CurrentSnapshot.Members.Values.Where(member => member.Status != SiloStatus.Dead)
                .CountBy(member => WireNames.Of(member.Status)).ToImmutableSortedDictionary(StringComparer.Ordinal),
            LostSilos = lostSilos.Recent,
            Locks = await locks,
            Roles = new RoleCounts(Sum(await roles, LeaderServices.Held), Sum(await roles, LeaderServices.Free)),
            Sagas = SagaSearch.All.ToImmutableSortedDictionary(status => status, status => Sum(byIsJob[false], WireNames.Of(status))),
            Jobs = CountJobs(byIsJob[true]),
            JobNames = [.. storedJobs.Union(jobs.Names).Order(StringComparer.Ordinal)],
            EndedSagasCountedAt = endedCountedAt,
            SagaProblems = [.. problems.OrderByDescending(one => one.Status == SagaStatus.Stuck).ThenByDescending(one => one.Count)],
            VacantRoles = [.. await vacantRoles],
            VacantGroups = [.. WithoutDeleted(await vacantGroups, await measures).Take(ItemsMax)],
            ContendedLocks = (await contended).Items,
            SubscriptionProblems = [.. (await FindProblemsAsync(await measures)).Take(ItemsMax)],
            TimerProblems = await TimedProblems.FindTimersAsync(store),
            ScheduleProblems = await TimedProblems.FindSchedulesAsync(store),
            StrandedSagas = await stranded,
            SagasWithGuessedRefusal = await _sagas.CountGuessesAsync(),
            SubscriptionsWithRefusedEvents = NamesOf(await measures, state => state.Refused is not null),
            SubscriptionsInLoops = NamesOf(await measures, state => SubscriberLoops.IsRecent(state, time.GetUtcNow())),
        };
        return new OverviewReading(overview, await _groups.FindPausedAsync(byIsJob[false]), [.. FindPaused(await measures).Take(ItemsMax)]);
    }

    private static IEnumerable<PausedSubscription> FindPaused(IEnumerable<SubscriptionMeasure> measures) => measures
        .Where(measure => measure.State.Status == SubscriptionStatus.Paused)
        .Select(measure => new PausedSubscription(measure.Name, measure.State.Reason, HasUndelivered: measure.Lag.Age > TimeSpan.Zero));

    private static ImmutableArray<string> NamesOf(IEnumerable<SubscriptionMeasure> measures, Func<SubscriptionState, bool> condition)
        => [.. measures.Where(measure => condition(measure.State)).Select(measure => measure.Name).Take(ItemsMax)];

    private static long Sum(IEnumerable<StatusCount> counts, string status)
        => counts.Where(one => one.Status == status).Sum(one => one.Count);

    private static ImmutableSortedDictionary<JobStatus, long> CountJobs(IEnumerable<StatusCount> rows)
    {
        var counts = rows.ToLookup(some => JobFacets.Read(some.Status) ?? LegacyJobs.StatusOf(some.Status), some => some.Count);
        return JobFacets.All.ToImmutableSortedDictionary(status => status, status => counts[status].Sum());
    }

    private static VacantRole Role(StoredRecord record)
    {
        var state = LeaderState.Type.Read(record);
        return new VacantRole(record.Key.Key, state.Vacated.IsEmpty ? null : state.Vacated[0]);
    }

    /// <summary>The group of a deleted subscription stays until it expires, and needs no member.</summary>
    private static IEnumerable<VacantGroup> WithoutDeleted(IEnumerable<VacantGroup> groups, IEnumerable<SubscriptionMeasure> measures)
    {
        var needed = measures.Select(measure => SubscriptionRules.GroupPrefix + measure.Name).ToHashSet();
        return groups.Where(group => !IsOfSubscription(group.Group) || needed.Contains(group.Group));

        static bool IsOfSubscription(string group) => group.StartsWith(SubscriptionRules.GroupPrefix, StringComparison.Ordinal);
    }

    private static VacantGroup Group(StoredRecord record)
    {
        var state = PartitionState.Type.Read(record);
        return new VacantGroup(record.Key.Key, state.Partitions.Length, state.ChangedAt);
    }

    private async Task<List<SubscriptionProblem>> FindProblemsAsync(IEnumerable<SubscriptionMeasure> measures)
    {
        List<SubscriptionProblem> problems = [];
        foreach (var measure in measures)
        {
            var warning = await selections.FindWarningAsync(measure.State.Configuration, CancellationToken.None);
            if (measure.FindProblem(warning) is { } problem) problems.Add(problem);
        }

        return problems;
    }

    private async Task<ImmutableArray<StrandedSagas>> FindStrandedAsync()
    {
        var found = await grains.GetGrain<ISagaInventoryGrain>("0").ReadAsync(CancellationToken.None);
        var ofJobs = await grains.GetGrain<IJobStatisticsGrain>(JobStatistics.GrainKey).FindStrandedAsync(CancellationToken.None);
        var stranded = found.Stranded.Select(sagas => found.Describe(sagas, registry)).Concat(ofJobs);
        return [.. stranded.OrderBy(sagas => sagas.Definition, StringComparer.Ordinal).ThenBy(sagas => sagas.Version).Take(ItemsMax)];
    }

    private async Task<LockCounts> CountLocksAsync()
    {
        // Whether a lock is held is in no index. The silos know the locks that they have in memory, and one page of the store has the others of a small cluster.
        var stored = Scan(GrainTypes.Lock, status: null, RecordQuery.LimitMax)
            .CountAsync(record => store.ReadOrSkip(LockState.Type, record) is { Holders.IsDefaultOrEmpty: false }).AsTask();
        var counts = (await silos.AskAsync(silo => silo.CountAsync(), CancellationToken.None)).Answers;
        var held = await stored;
        return new LockCounts(Math.Max(held, counts.Sum(one => one.Held)), counts.Sum(one => one.Contended), counts.Sum(one => one.Waiting));
    }

    private IAsyncEnumerable<StoredRecord> Scan(string kind, string? status, int limit)
        => RecordScans.ByKey(store, new RecordQuery { Kind = kind, Status = status, Limit = limit }, CancellationToken.None).Take(limit);
}
