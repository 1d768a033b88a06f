using System.Collections.Concurrent;
using Actors.Calls;
using Actors.Cluster;
using Actors.Records;

namespace Actors.EntityFrameworkCore;

/// <summary>The store to which this process delivers.</summary>
/// <param name="calls">Returns the way to the cluster.</param>
/// <param name="isTest">Whether this is a test's host.</param>
internal sealed class OwnStore(Func<GrainCalls> calls, bool isTest)
{
    private readonly ConcurrentDictionary<string, bool> _targets = [];

    /// <summary>A test has a new store in each run, and may still use a database that outlives it.</summary>
    internal bool IsTest => isTest;

    internal Task<StoreIdentity> IdentifyAsync()
    {
        var cluster = calls();
        return cluster.InvokeAsync(
            attempt => cluster.Grain<IStoreGrain>(GrainTypes.Store, "0").IdentifyAsync(attempt), repeatable: true, CancellationToken.None);
    }

    /// <summary>Call it for each message that this process adds.</summary>
    internal void NoteTarget(string target)
    {
        if (isTest) _targets.TryAdd(target, true);
    }

    internal bool IsTargetOfTest(string target) => _targets.ContainsKey(target);
}
