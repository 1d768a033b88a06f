using Actors.Attempts;
using Actors.Jobs;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>All that the tests of jobs know about rows and about the parts of a silo. The tests themselves use public behaviour.</summary>
internal static class JobInternals
{
    /// <summary>The version of a job's row, which rises with each write.</summary>
    internal static async Task<long> RowVersionAsync(this ActorsTestHost host, string name, string id)
        => (await ReadRowAsync(host, name, id)).Version;

    /// <summary>Stores copies of a job that waits for its time. That is faster than to enqueue them, and works with any id.</summary>
    internal static async Task CopyJobAsync(this ActorsTestHost host, string name, string storedId, IEnumerable<string> ids)
    {
        var row = await ReadRowAsync(host, name, storedId);
        var job = JobState.Type.Read(row);
        var copies = ids.Select(id => new RecordWrite
        {
            Key = RecordKey.Create(row.Key.Kind, id),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            VersionStep = row.Version,
            State = row.State,
            Status = row.Status,
            Tags = row.Tags,
            Start = WorkRows.SortKeyOf(job.StartedAt),
            Place = job.Place,
        });
        var results = await Task.WhenAll(copies.Select(host.Services.GetRequiredService<RecordStore>().CommitAsync));
        Assert.All(results, result => Assert.Equal(WriteResult.Committed, result));
    }

    /// <summary>Lets the silo look for due jobs now, and waits until it has taken those for which it has room.</summary>
    internal static Task PullJobsAsync(this ActorsTestHost host)
        => host.Services.GetRequiredService<JobPuller>().CatchUpAsync().WaitAsync(Eventually.DefaultTimeout, Cancel);

    /// <summary>The retention that the outboxes of a silo assume for a class.</summary>
    internal static async Task<TimeSpan> FindRetentionAsync(IServiceProvider silo, string name)
        => await silo.GetRequiredService<JobSilos>().FindRetentionAsync(name, Cancel);

    private static async Task<StoredRecord> ReadRowAsync(ActorsTestHost host, string name, string id)
        => (await host.Services.GetRequiredService<RecordStore>().ReadAsync(RecordKey.Create($"saga/{name}", id), Cancel)).Record!;
}
