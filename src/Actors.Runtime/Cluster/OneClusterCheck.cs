using System.Security.Cryptography;
using System.Text;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>Keeps a silo away from a store that silos with another membership table use. See README.md in this folder.</summary>
internal sealed partial class OneClusterCheck(
    IServiceProvider services, RecordStore store, ILocalSiloDetails local, ILogger<OneClusterCheck> logger)
    : PeriodicService("renew the mark of this silo", TimeProvider.System, logger), ILifecycleParticipant<ISiloLifecycle>
{
    private const string SiloPrefix = "actors-silo ";
    private const string NodePrefix = "actors-node ";
    private const int NameMax = 63;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    private readonly ISiloMarks?[] _databases =
        [.. services.GetServices<IRecordDatabase>().Select(database => (database as IMarkedDatabase)?.Marks)];

    /// <summary>Longer than the mark of a lost machine lasts.</summary>
    internal TimeSpan WaitMax { get; init; } = SilenceMax + AnswerMax;

    // The store reports a database that is down.
    protected override LogLevel FailureLevel => LogLevel.Debug;

    private bool IsSingleNode => !ClusterSetup.HasMembershipTable(services);

    public void Participate(ISiloLifecycle lifecycle)
    {
        if (_databases.All(database => database is null)) return;

        // This silo is in its table by now, and has no grain yet.
        lifecycle.Subscribe(nameof(OneClusterCheck), ServiceLifecycleStage.ValidateInitialConnectivity + 1, StartAsync);

        // The marks stay while the grains end.
        lifecycle.Subscribe(nameof(OneClusterCheck), ServiceLifecycleStage.RuntimeInitialize, _ => Task.CompletedTask, StopAsync);
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        var started = Time.GetTimestamp();
        var sight = await MarkAsync(cancellationToken);
        for (var attempt = 0; sight is Sight.OtherCluster(var fault); attempt++)
        {
            // Otherwise this silo would keep out those of the running cluster, or one that starts at the same time.
            await RemoveAsync();
            if (Time.GetElapsedTime(started) >= WaitMax) throw Refuse(fault);
            if (attempt == 0) LogWaiting(Logger, fault, WaitMax);
            await PauseAsync(cancellationToken);
            sight = await MarkAsync(cancellationToken);
        }

        if (sight is Sight.OtherNode(var place))
        {
            store.StandsBy = true;
            LogStandingBy(Logger, place);
            await RemoveAsync();
        }

        await base.StartAsync(CancellationToken.None);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(CancellationToken.None);
        await RemoveAsync();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => RepeatAsync(RenewAsync, Period, stoppingToken, waitsFirst: !store.StandsBy);

    private async Task RenewAsync(CancellationToken stopping)
    {
        if (store.StandsBy) await StandByAsync(stopping);

        // Neither cluster can know that it is the wrong one, so none stops. A node that stands by also sets its mark for a moment.
        if (await MarkAsync(stopping) is Sight.OtherCluster(var fault)) LogTwoClusters(Logger, fault);
    }

    /// <summary>Keeps no mark meanwhile, so that two nodes never wait for each other.</summary>
    private async Task StandByAsync(CancellationToken stopping)
    {
        do
        {
            await RemoveAsync();
            await PauseAsync(stopping);
        }
        while (await MarkAsync(stopping) is not Sight.Alone);

        store.StandsBy = false;
        LogTookOver(Logger);
    }

    private Task PauseAsync(CancellationToken cancellationToken)
        => Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(100, 1000)), Time, cancellationToken);

    /// <summary>Marks the members of the store, and returns who else uses it.</summary>
    private async Task<Sight> MarkAsync(CancellationToken cancellationToken)
    {
        var members = store.Map.Members;
        var sights = await Task.WhenAll(_databases.Select(MarkOneAsync));
        return sights.FirstOrDefault(sight => sight is Sight.OtherCluster)
            ?? sights.FirstOrDefault(sight => sight is Sight.OtherNode)
            ?? sights.FirstOrDefault(sight => sight is Sight.Alone)
            ?? new Sight.Unknown();

        async Task<Sight> MarkOneAsync(ISiloMarks? database, int position)
        {
            if (database is null) return new Sight.Unknown();
            if (!members.Contains(position))
            {
                // A removed database can become a part of another store.
                await database.RemoveAsync();
                return new Sight.Unknown();
            }

            if (await KeepAsync(database, cancellationToken) is not { } marks) return new Sight.Unknown();
            return await JudgeAsync(database, marks, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<string>?> KeepAsync(ISiloMarks database, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerMax);
        try
        {
            return await database.KeepAsync(NameOf(local.SiloAddress, IsSingleNode), SilenceMax, limit.Token);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // A silo also starts without one of its databases. The next round tries again.
            OnFailed(exception);
            return null;
        }
    }

    private async Task<Sight> JudgeAsync(ISiloMarks database, IReadOnlyList<string> marks, CancellationToken cancellationToken)
    {
        if (marks.Count == 0) return new Sight.Alone();

        // Read after the marks: a silo is in its table before it sets one.
        var table = await services.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellationToken);
        var known = table.Members.Select(member => NameOf(member.Item1.SiloAddress, IsSingleNode));
        var strangers = marks.Where(IsMark).Except(known).Order(StringComparer.Ordinal).ToList();
        if (strangers.Count == 0) return new Sight.Alone();

        var addresses = string.Join(", ", strangers.Select(mark => mark.Split(' ')[^1]));
        var fault = $"{database.Place} is used by another cluster: its silos at {addresses} are not in this silo's membership table.";
        var areSingleNodes = IsSingleNode && strangers.TrueForAll(mark => mark.StartsWith(NodePrefix, StringComparison.Ordinal));
        if (areSingleNodes) return new Sight.OtherNode(database.Place);
        if (!database.AllowsOtherCluster) return new Sight.OtherCluster(fault);
        LogAllowed(Logger, fault);
        return new Sight.Alone();
    }

    private async Task RemoveAsync()
    {
        foreach (var database in _databases.OfType<ISiloMarks>()) await database.RemoveAsync();
    }

    // A session that is ending can have lost its name before its lock.
    private static bool IsMark(string name)
        => name.StartsWith(SiloPrefix, StringComparison.Ordinal) || name.StartsWith(NodePrefix, StringComparison.Ordinal);

    /// <summary>The hash tells one start of a silo from every other. The endpoint is for people, and may be cut.</summary>
    private static string NameOf(SiloAddress silo, bool isSingleNode)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(silo.ToParsableString())), 0, 6);
        var name = $"{(isSingleNode ? NodePrefix : SiloPrefix)}{hash} {silo.Endpoint}";
        return name[..Math.Min(name.Length, NameMax)];
    }

    private static ActorsSetupException Refuse(string fault) => new(
        $"{fault} No record was written. Give all silos the same Actors:Clustering:Provider, the same Actors:ClusterId and the same "
        + "address of the table. To move the membership table, stop all silos first.")
    { IsTransient = true };

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Fault} Waiting up to {Timeout} for them to end.")]
    private static partial void LogWaiting(ILogger logger, string fault, TimeSpan timeout);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Fault} Requests conflict and are retried until one of the two has stopped.")]
    private static partial void LogAllowed(ILogger logger, string fault);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Fault} Stop the silos that have the wrong table or cluster id.")]
    private static partial void LogTwoClusters(ILogger logger, string fault);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} is used by another single node. This one serves requests, but runs no jobs, sagas, timers or schedules until "
            + "that one has stopped. To run several instances, set Actors:Clustering:Provider to Postgres.")]
    private static partial void LogStandingBy(ILogger logger, string place);

    [LoggerMessage(Level = LogLevel.Information, Message = "The other single node has stopped. This one now runs the background work.")]
    private static partial void LogTookOver(ILogger logger);

    /// <summary>Who else uses the store.</summary>
    private abstract record Sight
    {
        /// <summary>Nobody, or only a cluster that the operator has allowed.</summary>
        internal sealed record Alone : Sight;

        /// <summary>No database has answered.</summary>
        internal sealed record Unknown : Sight;

        internal sealed record OtherNode(string Place) : Sight;

        internal sealed record OtherCluster(string Fault) : Sight;
    }
}
