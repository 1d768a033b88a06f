using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Erasure;

/// <summary>The methods of jobs and steps that run in this process. One that ignores its token can outlive the end of its saga.</summary>
internal sealed class MethodsInProgress
{
    private readonly ConcurrentDictionary<Call, bool> _calls = [];

    /// <summary>Counts a method as running until the result is disposed.</summary>
    internal IDisposable Enter(RecordKey saga, ImmutableArray<string> tags)
    {
        var call = new Call(this, saga, tags);
        _calls[call] = true;
        CallingWork.Enter(tags);
        return call;
    }

    internal ImmutableArray<PurgeTarget> FindSagas(string tag)
        => [.. _calls.Keys.Where(call => call.Tags.Contains(tag)).Select(call => new PurgeTarget(call.Saga.Kind, call.Saga.Key))];

    private sealed class Call(MethodsInProgress all, RecordKey saga, ImmutableArray<string> tags) : IDisposable
    {
        internal RecordKey Saga => saga;

        internal ImmutableArray<string> Tags => tags;

        public void Dispose() => all._calls.TryRemove(this, out _);
    }
}

/// <summary>Tells a purge which sagas with a tag have a method that runs on this silo.</summary>
[Alias("Actors.Erasure.IRunningMethodService")]
internal interface IRunningMethodService : IGrainService
{
    [Alias("FindSagas")]
    Task<ImmutableArray<PurgeTarget>> FindSagasAsync(string tag);
}

/// <inheritdoc cref="IRunningMethodService"/>
internal sealed class RunningMethodService(GrainId id, Silo silo, ILoggerFactory loggers, MethodsInProgress methods)
    : GrainService(id, silo, loggers), IRunningMethodService
{
    public Task<ImmutableArray<PurgeTarget>> FindSagasAsync(string tag) => Task.FromResult(methods.FindSagas(tag));
}
