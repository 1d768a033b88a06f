using Actors.Jobs;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Releases;

public sealed class ConversionCountTests
{
    // A job of 0.7.0 that has failed once.
    private const string Retrying = """
        {"format":6,"input":{},"inputHash":"h","planHash":"p","start":1,"status":"running","attempts":1,"history":[],"tags":[],
        "startedAt":"2026-01-01T00:00:00Z","updatedAt":"2026-01-01T00:00:00Z","retryAt":"2999-01-01T00:00:00Z","job":{},
        "lastError":{"code":"call-failed","detail":"It is down."}}
        """;

    [Fact]
    public async Task A_job_that_is_converted_during_a_count_keeps_its_status()
    {
        var database = new CountedDatabase();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.Services.AddSingleton<IRecordDatabase>(database));
        var store = host.Services.GetRequiredService<RecordStore>();
        var key = RecordKey.Create("saga/mail", "1");
        var write = new RecordWrite
        {
            Key = key,
            Action = WriteAction.Insert,
            ExpectedVersion = (await store.ReadAsync(key, Cancel)).Floor,
            State = Retrying,
            Status = "running",
            Tags = ["job", "job:retrying"],
        };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write));
        database.AfterCount = () => host.Services.GetRequiredService<JobCommands>().RewriteAsync(key);

        var counts = await host.Client.Jobs.CountByStatusAsync(new ListJobs(), Cancel);

        Assert.Equal([new(JobStatus.Retrying, 1)], counts.Where(count => count.Value != 0));
        Assert.DoesNotContain("job", (await store.ReadAsync(key, Cancel)).Record!.Tags);
    }

    private sealed class CountedDatabase() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal Func<Task> AfterCount { get; set; } = () => Task.CompletedTask;

        public override async Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        {
            var counts = await Inner.CountByStatusAsync(query, cancellationToken);
            await AfterCount();
            return counts;
        }
    }
}
