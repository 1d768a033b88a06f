using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Placement;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Jobs;

/// <summary>Finds the silos that have the class of a job, and places the job's grain on one of them.</summary>
internal sealed partial class JobSilos(
    SagaRegistry registry,
    SagaBuilds builds,
    SiloCalls<IJobInputService> inputs,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    IServiceProvider services,
    ILogger<JobSilos> logger)
    : IPlacementNeeds
{
    private static readonly GrainType SagaType = GrainType.Create(GrainTypes.Saga);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _warnedAt = [];

    /// <summary>Whether this process is a single node. No other silo can bring a class that it lacks.</summary>
    internal bool IsAlone => !ClusterSetup.HasMembershipTable(services) && Others().Length == 0;

    public async ValueTask<SiloAddress> CorrectAsync(GrainId grain, SiloAddress chosen, SiloAddress[] silos)
    {
        if (silos.Length == 1 || grain.Type != SagaType) return chosen;
        var name = GrainIds.RecordOf(grain).Kind[SagaKeys.KindPrefix.Length..];
        if (registry.Names.Contains(name)) return chosen;
        if (chosen.Equals(local.SiloAddress) && registry.Jobs.Find(name) is not null) return chosen;

        var able = await FindAsync(name, silos, CancellationToken.None).ConfigureAwait(false);
        if (able.Count == 0 || able.Contains(chosen)) return chosen;
        return able[(int)(grain.GetUniformHashCode() % able.Count)];
    }

    /// <summary>Returns another silo that has the class, or null.</summary>
    internal async Task<SiloAddress?> FindOtherAsync(string name, CancellationToken cancellationToken)
        => (await FindAsync(name, Others(), cancellationToken)).FirstOrDefault();

    /// <summary>Reads an input on another silo that has the class. Returns null if none does.</summary>
    internal async Task<JobInput?> ReadElsewhereAsync(
        string name, string id, string input, string? inputType, CancellationToken cancellationToken)
    {
        var able = await FindAsync(name, Others(), cancellationToken);
        var reply = await inputs.AskAsync(able, silo => silo.ReadAsync(name, id, input, inputType), cancellationToken);
        return reply.Answers.Count == 0 ? null : reply.Answers[0];
    }

    /// <inheritdoc cref="IJobRetentionGrain.FindAsync"/>
    internal async Task<TimeSpan> FindRetentionAsync(string name, CancellationToken cancellationToken)
    {
        var able = await FindAsync(name, Others(), cancellationToken);
        var reply = await inputs.AskAsync(able, silo => silo.FindRetentionAsync(name), cancellationToken);
        var own = registry.Jobs.Find(name)?.Blueprint.Plan.Retention;
        return reply.Answers.Append(own).Min() ?? JobPlan.RetentionMin;
    }

    /// <summary>Warns of a job that was stored although no silo has its class, at most once a minute for each name.</summary>
    internal void WarnOfMissingClass(string name, string id)
    {
        var clock = TimeProvider.System;
        if (_warnedAt.TryGetValue(name, out var last) && clock.GetElapsedTime(last) < WarningPeriod) return;
        _warnedAt[name] = clock.GetTimestamp();
        LogMissingClass(name, id);
    }

    private SiloAddress[] Others() =>
    [
        .. membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(local.SiloAddress))
            .Select(member => member.SiloAddress),
    ];

    /// <summary>Returns those of the silos that have the class, in order. One that does not answer is left out.</summary>
    private async Task<List<SiloAddress>> FindAsync(string name, SiloAddress[] silos, CancellationToken cancellationToken)
    {
        var classes = await Task.WhenAll(silos.Select(silo => builds.AskAsync(silo, cancellationToken))).ConfigureAwait(false);
        return [.. silos.Where((_, index) => Has(classes[index])).Order()];

        bool Has(ImmutableArray<SagaVersion>? known) => known?.Any(one => one.Definition == name && one.Hash == JobPlan.Hash) is true;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' waits, because no silo has its class. Register the class with AddJob or AddJobs, "
            + "or start the silos that have it.")]
    private partial void LogMissingClass(string job, string jobId);
}

/// <summary>Answers questions about a class of jobs for a silo that lacks it.</summary>
[Alias("Actors.Jobs.IJobInputService")]
internal interface IJobInputService : IGrainService
{
    [Alias("Read")]
    Task<JobInput> ReadAsync(string name, string id, string input, string? inputType);

    /// <summary>Returns null if this silo lacks the class too.</summary>
    [Alias("FindRetention")]
    Task<TimeSpan?> FindRetentionAsync(string name);
}

/// <summary>An input as a job stores it, or why the job refuses it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobInput")]
internal sealed record JobInput([property: Id(0)] string Input, [property: Id(1)] Refusal? Refusal);

/// <inheritdoc cref="IJobInputService"/>
internal sealed class JobInputService(GrainId id, Silo silo, ILoggerFactory loggers, SagaRegistry registry, JobInputTypes inputTypes)
    : GrainService(id, silo, loggers), IJobInputService
{
    public Task<JobInput> ReadAsync(string name, string id, string input, string? inputType)
    {
        if (registry.Jobs.Find(name) is not { } job) return Task.FromResult(new JobInput("", registry.Jobs.RefuseUnknown(name)));
        var (stored, refusal) = job.Blueprint.ReadInput(id, input);
        return Task.FromResult(new JobInput(stored, inputTypes.Check(name, inputType) ?? refusal));
    }

    public Task<TimeSpan?> FindRetentionAsync(string name) => Task.FromResult(registry.Jobs.Find(name)?.Blueprint.Plan.Retention);
}
