using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Records;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Jobs;

/// <summary>Knows which silos have the class of a job, and which have ended. It is safe for concurrent use.</summary>
internal sealed class JobSilos(
    JobClasses classes,
    SiloCalls<IJobClassService> calls,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    IServiceProvider services)
{
    // The build of a silo never changes, so each is asked once.
    private readonly ConcurrentDictionary<SiloAddress, ImmutableDictionary<string, TimeSpan>> _retentions = [];
    private readonly ConcurrentDictionary<SiloAddress, bool> _absent = [];
    private volatile Members? _members;

    internal SiloAddress Local => local.SiloAddress;

    /// <summary>Whether this process is a single node. No other silo can bring a class that it lacks.</summary>
    internal bool IsAlone => !HasOthers && !ClusterSetup.HasMembershipTable(services);

    internal bool HasOthers => Others.Length > 0;

    /// <summary>The other silos that are active, in order.</summary>
    private SiloAddress[] Others
    {
        get
        {
            var snapshot = membership.CurrentSnapshot;
            if (_members is { } known && known.Version == snapshot.Version) return known.Others;

            var active = snapshot.Members.Values.Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress);
            SiloAddress[] others = [.. active.Where(silo => !silo.Equals(Local)).Order()];
            foreach (var gone in _retentions.Keys.Except(others)) _retentions.TryRemove(gone, out _);
            _members = new Members(snapshot.Version, others);
            return others;
        }
    }

    /// <summary>Whether the membership table says that a silo has ended, or has lacked it after its claim was read.</summary>
    internal bool HasEnded(SiloAddress silo) => StatusOf(silo) switch
    {
        SiloStatus.Dead => true,
        SiloStatus.None => _absent.ContainsKey(silo),
        _ => false,
    };

    /// <summary>
    /// Reads the membership table if this silo's copy lacks the owner of a claim. That may have just joined. Or it is in no table, as a
    /// single node that another has followed. Returns whether it has ended.
    /// </summary>
    internal async Task<bool> ConfirmEndAsync(SiloAddress owner)
    {
        if (StatusOf(owner) != SiloStatus.None) return HasEnded(owner);

        if (!IsAlone) await membership.Refresh();
        if (StatusOf(owner) == SiloStatus.None) _absent[owner] = true;
        return HasEnded(owner);
    }

    /// <summary>Returns the silo that gets a command first: one with the class, preferably this one.</summary>
    /// <param name="name">The job's name.</param>
    /// <param name="id">The job's id.</param>
    /// <param name="isKey">Whether all silos should choose the same one, so that a burst of enqueues shares its commits.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RecordFaultException">Only a silo that does not answer may have the class.</exception>
    internal async ValueTask<SiloAddress> ChooseAsync(string name, string id, bool isKey, CancellationToken cancellationToken)
    {
        var hasClass = classes.Find(name) is not null;
        if (!HasOthers || (hasClass && !isKey)) return Local;

        var able = await FindOthersAsync(name, cancellationToken);
        if (hasClass) able = [.. able.Append(Local).Order()];
        if (able.Count > 0) return able[(int)(StableHash.ComputeHash(id) % able.Count)];

        // This silo will take the class for missing.
        if (Others.All(_retentions.ContainsKey)) return Local;
        throw new RecordFaultException(ActorsErrorCode.Fenced, "Nothing was written, because a silo has not told its job classes. Retry.");
    }

    /// <summary>Whether no silo has a class. False while a silo does not tell its classes, because it may have any.</summary>
    internal async Task<bool> IsMissingAsync(string name, CancellationToken cancellationToken)
    {
        if (classes.Find(name) is not null) return false;
        var builds = await Task.WhenAll(Others.Select(silo => AskAsync(silo, cancellationToken)));
        return builds.All(build => build?.ContainsKey(name) is false);
    }

    /// <summary>Returns the other silos that have a class, in order. One that does not answer is left out.</summary>
    internal async Task<List<SiloAddress>> FindOthersAsync(string name, CancellationToken cancellationToken)
    {
        var others = Others;
        var builds = await Task.WhenAll(others.Select(silo => AskAsync(silo, cancellationToken)));
        return [.. others.Where((_, index) => builds[index]?.ContainsKey(name) is true)];
    }

    /// <summary>Reads an input on another silo that has the class. Returns null if none does.</summary>
    internal async Task<JobInput?> ReadElsewhereAsync(string name, string input, string? inputType, CancellationToken cancellationToken)
    {
        var able = await FindOthersAsync(name, cancellationToken);
        var reply = await calls.AskAsync(able, silo => silo.ReadAsync(name, input, inputType), cancellationToken);
        return reply.Answers.Count == 0 ? null : reply.Answers[0];
    }

    /// <inheritdoc cref="IJobGrain.FindRetentionAsync"/>
    internal async Task<TimeSpan> FindRetentionAsync(string name, CancellationToken cancellationToken)
    {
        var builds = await Task.WhenAll(Others.Select(silo => AskAsync(silo, cancellationToken)));
        var declared = builds.Where(build => build?.ContainsKey(name) is true).Select(build => (TimeSpan?)build![name]);
        return declared.Append(classes.Find(name)?.Settings.Retention).Min() ?? JobRules.RetentionMin;
    }

    private SiloStatus StatusOf(SiloAddress silo) => membership.CurrentSnapshot.GetSiloStatus(silo);

    /// <summary>Returns the classes of a silo with their retentions, or null if it does not tell them.</summary>
    private async Task<ImmutableDictionary<string, TimeSpan>?> AskAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        if (_retentions.TryGetValue(silo, out var known)) return known;

        var reply = await calls.AskAsync([silo], service => service.ListAsync(), cancellationToken);
        return reply.IsComplete ? _retentions[silo] = reply.Answers[0] : null;
    }

    private sealed record Members(MembershipVersion Version, SiloAddress[] Others);
}

/// <summary>Tells other silos about the job classes of this one.</summary>
[Alias("Actors.Jobs.IJobClassService")]
internal interface IJobClassService : IGrainService
{
    /// <summary>Returns the retention of each class, by its name.</summary>
    [Alias("List")]
    Task<ImmutableDictionary<string, TimeSpan>> ListAsync();

    [Alias("Read")]
    Task<JobInput> ReadAsync(string name, string input, string? inputType);
}

/// <summary>An input as a job stores it, or why the job refuses it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobInput")]
internal sealed record JobInput([property: Id(0)] string Input, [property: Id(1)] Refusal? Refusal);

/// <inheritdoc cref="IJobClassService"/>
internal sealed class JobClassService(GrainId id, Silo silo, ILoggerFactory loggers, JobClasses classes, JobInputTypes inputTypes)
    : GrainService(id, silo, loggers), IJobClassService
{
    public Task<ImmutableDictionary<string, TimeSpan>> ListAsync()
        => Task.FromResult(classes.All.ToImmutableDictionary(job => job.Name, job => job.Settings.Retention));

    public Task<JobInput> ReadAsync(string name, string input, string? inputType)
    {
        if (classes.Find(name) is not { } job) return Task.FromResult(new JobInput("", classes.RefuseUnknown(name)));
        var (stored, refusal) = job.ReadInput(input);
        return Task.FromResult(new JobInput(stored, inputTypes.Check(name, inputType) ?? refusal));
    }
}
