using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>Records the jobs that begin, and keeps each running until the test lets it end.</summary>
internal sealed class Errands
{
    private readonly ConcurrentQueue<(string Id, SiloAddress Silo)> _begun = [];
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _ends = [];
    private readonly TaskCompletionSource _allEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal List<string> Begun => [.. _begun.Select(run => run.Id)];

    internal SiloAddress SiloOf(string id) => _begun.Single(run => run.Id == id).Silo;

    internal void AddTo(ActorsBuilder actors) => actors.Services.AddSingleton(this);

    internal void End(string id) => EndOf(id).TrySetResult();

    /// <summary>Lets the attempt that runs throw. The next one waits again.</summary>
    internal void Fail(string id)
    {
        if (_ends.TryRemove(id, out var end)) end.SetException(new IOException("No mail server."));
    }

    internal void EndAll() => _allEnd.TrySetResult();

    internal Task UntilBegunAsync(int count) => Eventually.HoldsAsync(() => _begun.Count >= count, $"{count} jobs have begun");

    internal Task UntilBegunAsync(string id) => Eventually.HoldsAsync(() => Begun.Contains(id), $"{id} has begun");

    private TaskCompletionSource EndOf(string id) => _ends.GetOrAdd(id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    internal sealed record Mail(string Tenant = "acme");

    internal sealed record Reset(string Tenant = "acme");

    internal sealed record Report(string Tenant = "acme");

    internal sealed class SendMail(Errands errands, ILocalSiloDetails silo) : Errand<Mail>(errands, silo);

    internal sealed class SendReset(Errands errands, ILocalSiloDetails silo) : Errand<Reset>(errands, silo);

    internal sealed class SendReport(Errands errands, ILocalSiloDetails silo) : Errand<Report>(errands, silo);

    internal abstract class Errand<TInput>(Errands errands, ILocalSiloDetails silo) : IJob<TInput>
        where TInput : class
    {
        public Task RunAsync(TInput input, JobContext job, CancellationToken cancellationToken)
        {
            var end = errands.EndOf(job.Id);
            errands._begun.Enqueue((job.Id, silo.SiloAddress));
            return Task.WhenAny(end.Task, errands._allEnd.Task).Unwrap().WaitAsync(cancellationToken);
        }
    }
}

internal static class ErrandExtensions
{
    /// <summary>Enqueues jobs one after the other. Their ids fall, so that the order of ids is not that of the queue.</summary>
    internal static async Task<List<string>> EnqueueManyAsync(
        this JobClient jobs, object input, string prefix, int count, JobOptions? options = null)
    {
        List<string> ids = [.. Enumerable.Range(0, count).Select(index => $"{prefix}-{999 - index}")];
        foreach (var id in ids) await jobs.EnqueueAsync(input, (options ?? new JobOptions()) with { Id = id }, Cancel);
        return ids;
    }

    internal static Task UntilCountAsync(this JobClient jobs, JobStatus status, long count) => jobs.UntilCountAsync(null, status, count);

    internal static Task UntilCountAsync(this JobClient jobs, string? name, JobStatus status, long count) => Eventually.ReadAsync(
        () => jobs.CountAsync(new ListJobs { Name = name, Status = status }, Cancel), found => found == count, $"{count} are {status}");
}
