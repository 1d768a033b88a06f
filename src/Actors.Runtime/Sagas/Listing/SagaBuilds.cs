using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Sagas;

/// <summary>Knows which saga classes the silos have. During a deployment, their builds differ.</summary>
internal sealed class SagaBuilds(
    SagaRegistry registry,
    SiloCalls<ISagaBuildService> calls,
    IClusterMembershipService membership,
    ILocalSiloDetails local)
{
    // The build of a silo never changes, so each is asked once.
    private readonly ConcurrentDictionary<SiloAddress, ImmutableArray<SagaVersion>> _known = [];

    /// <summary>Returns the classes of all silos together, or null if one does not tell its own.</summary>
    internal async Task<HashSet<SagaVersion>?> AllAsync(CancellationToken cancellationToken)
    {
        var others = membership.CurrentSnapshot.Members.Values
            .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(local.SiloAddress))
            .Select(silo => silo.SiloAddress)
            .ToList();
        foreach (var gone in _known.Keys.Except(others)) _known.TryRemove(gone, out _);

        HashSet<SagaVersion> all = [.. registry.Classes];
        foreach (var classes in await Task.WhenAll(others.Select(silo => AskAsync(silo, cancellationToken))))
        {
            if (classes is null) return null;
            all.UnionWith(classes.Value);
        }

        return all;
    }

    /// <summary>Returns the classes of a silo, or null if it does not tell them.</summary>
    internal async Task<ImmutableArray<SagaVersion>?> AskAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        if (silo.Equals(local.SiloAddress)) return registry.Classes;
        if (_known.TryGetValue(silo, out var known)) return known;

        var reply = await calls.AskAsync([silo], service => service.ListAsync(), cancellationToken);
        if (!reply.IsComplete) return null;
        return _known[silo] = reply.Answers[0];
    }
}

/// <summary>Tells other silos the saga classes of this one.</summary>
[Alias("Actors.Sagas.ISagaBuildService")]
internal interface ISagaBuildService : IGrainService
{
    [Alias("List")]
    Task<ImmutableArray<SagaVersion>> ListAsync();
}

/// <inheritdoc cref="ISagaBuildService"/>
internal sealed class SagaBuildService(GrainId id, Silo silo, ILoggerFactory loggers, SagaRegistry registry)
    : GrainService(id, silo, loggers), ISagaBuildService
{
    public Task<ImmutableArray<SagaVersion>> ListAsync() => Task.FromResult(registry.Classes);
}
