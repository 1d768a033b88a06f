using Actors.Jobs;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Actors.Tests.Jobs.Errands;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

/// <summary>Jobs on a database that is down, full or slow.</summary>
public sealed class JobOutageTests : IAsyncDisposable
{
    private const int Slots = 20;
    private const int Backlog = 60;

    private readonly Errands _errands = new();
    private readonly Scripts _script = new();
    private readonly ScopedLog _log = new();
    private readonly DatabaseTrouble _trouble = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public ValueTask DisposeAsync()
    {
        _trouble.Mode = TroubleMode.None;
        return _host.DisposeAsync();
    }

    [Fact]
    public async Task A_job_that_reports_progress_runs_on_through_a_short_outage()
    {
        await StartAsync();
        var begun = new TaskCompletionSource<JobContext>(TaskCreationOptions.RunContinuationsAsynchronously);
        var finish = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _script.Work["import"] = (context, _, token) =>
        {
            begun.TrySetResult(context);
            return finish.Task.WaitAsync(token);
        };
        var job = await Jobs.EnqueueAsync(new Letter(), new() { Id = "import" }, Cancel);
        var attempt = await begun.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        _trouble.Mode = TroubleMode.Down;
        attempt.ReportProgress(10);
        await _trouble.UntilWriteIsRefusedAsync("import");
        _trouble.Mode = TroubleMode.None;
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));
        attempt.ReportProgress(90);
        finish.SetResult();

        var ended = await StopAsync(job);
        Assert.Single(_script.CallsOf("import"));
        Assert.Equal((JobStatus.Succeeded, 90), (ended.Status, ended.Progress?.Percent));
    }

    [Theory]
    [InlineData(JobStatus.Succeeded)]
    [InlineData(JobStatus.Failed)]
    public async Task An_outcome_is_stored_after_an_outage_without_running_the_method_again(JobStatus outcome)
    {
        await StartAsync();
        var finish = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _script.Work["done"] = (_, _, _) => finish.Task;
        var job = await Jobs.EnqueueAsync(new Letter(), new() { Id = "done" }, Cancel);
        await Eventually.HoldsAsync(() => !_script.Calls.IsEmpty);

        _trouble.Mode = TroubleMode.Down;
        if (outcome == JobStatus.Succeeded) finish.SetResult();
        else finish.SetException(new JobFailedException("It bounced."));
        await _trouble.UntilWriteIsRefusedAsync("done");
        _trouble.Mode = TroubleMode.None;
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(outcome, (await StopAsync(job)).Status);
        Assert.Single(_script.CallsOf("done"));
    }

    [Fact]
    public async Task No_job_begins_while_outcomes_cannot_be_stored()
    {
        await EndJobsOnFullDiskAsync();

        // The first job has freed its slot before the silo could know.
        Assert.InRange(_errands.Begun.Count, Slots, Slots + 1);

        _trouble.Mode = TroubleMode.None;
        await Jobs.UntilCountAsync(JobStatus.Succeeded, Backlog + 1);
        Assert.Equal(Backlog + 1, _errands.Begun.Count);
    }

    [Fact]
    public async Task The_log_sums_up_the_outcomes_that_cannot_be_stored()
    {
        await EndJobsOnFullDiskAsync();

        List<string> warnings = [.. _log.Entries.Select(entry => entry.Text)];
        Assert.True(warnings.Count < Slots / 2, $"{warnings.Count} warnings:\n{string.Join('\n', warnings.Take(Slots))}");
        Assert.Contains(warnings, text => text.Contains("job", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task The_delayed_jobs_of_a_slow_database_run_late()
    {
        const int Count = 16;
        await StartAsync(soundDatabases: 1);
        _errands.EndAll();
        await Jobs.EnqueueManyAsync(new Mail(), "m", Count, new() { Delay = TimeSpan.FromMinutes(10) });
        Assert.Contains(_trouble.Written, id => id.StartsWith("m-", StringComparison.Ordinal));

        // AdvanceAsync would wait for the slow database several times.
        _trouble.Mode = TroubleMode.Slow;
        ((TestClock)_host.Services.GetRequiredService<TimeProvider>()).Advance(TimeSpan.FromMinutes(11));

        await Eventually.HoldsAsync(() => _errands.Begun.Distinct().Count() == Count, "the jobs of both databases have begun");
    }

    /// <summary>Ends one job, whose outcome is refused. Then ends the others that run, and enqueues one more.</summary>
    private async Task EndJobsOnFullDiskAsync()
    {
        await StartAsync();
        await Jobs.EnqueueManyAsync(new Mail(), "m", Backlog);
        await _errands.UntilBegunAsync(Slots);
        _log.Entries.Clear();

        _trouble.Mode = TroubleMode.Full;
        var first = _errands.Begun[0];
        _errands.End(first);
        await _trouble.UntilWriteIsRefusedAsync(first);
        await Jobs.EnqueueAsync(new Reset(), new() { Id = "reset", Delay = TimeSpan.FromMilliseconds(500) }, Cancel);
        _errands.EndAll();

        // Enough for what must not happen to happen.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancel);
    }

    private async Task StartAsync(int soundDatabases = 0) => _host = await ActorsTestHost.StartAsync(actors =>
    {
        _errands.AddTo(actors.AddJob<SendMail, Mail>(job => job.Retry(1).ConcurrencyMax(Slots)).AddJob<SendReset>());
        actors.AddJob<Scripted, Letter>(job => job.Retry(1));
        actors.Services.AddSingleton(_script).AddScoped<Tenant>().AddSingleton<ILoggerProvider>(_log);
        for (var index = 0; index < soundDatabases; index++) actors.Services.AddSingleton<IRecordDatabase>(NewDatabase);
        actors.Services.AddSingleton(services => _trouble.Wrap(NewDatabase(services)));

        static MemoryDatabase NewDatabase(IServiceProvider services) => new(services.GetRequiredService<TimeProvider>());
    });
}
