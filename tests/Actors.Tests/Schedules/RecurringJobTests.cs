using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Records;
using Actors.Schedules;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Schedules;

/// <summary>Registered schedules on a single node, and runs that wait for each other.</summary>
public sealed class RecurringJobTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Schedule Rare = new(ScheduleTarget.Enqueue(new Sync(Fails: false))) { Cron = "0 0 29 2 *" };

    private readonly Gates _gates = new();
    private readonly JobHost.ScopedLog _log = new();
    private ActorsTestHost _host = null!;
    private bool _registers = true;

    private ScheduleClient Schedules => _host.Client.Schedules;

    public async ValueTask InitializeAsync() => _host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(actors =>
    {
        actors.AddJob<RunSync>().AddSchedule("kept", Rare);
        actors.Services.AddSingleton(_gates).AddSingleton<ILoggerProvider>(_log).AddActorsFilter<EmptyFilter>();
        if (_registers) actors.AddSchedule("removed", Rare);
    }));

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_schedule_that_the_next_build_lacks_is_reported_until_it_is_put()
    {
        await Schedules.PutAsync("by-hand", Rare, Cancel);
        Assert.Empty(await OrphansAsync());
        _registers = false;

        await _host.RestartAsync();

        Assert.Equal(["removed"], await OrphansAsync());
        var body = await _host.Http.GetFromJsonAsync<JsonNode>("/v1/schedules/removed", Cancel);
        Assert.Equal((true, "active"), ((bool?)body!["orphaned"], (string?)body["status"]));
        Assert.False((await Schedules.PutAsync("removed", Rare, Cancel)).IsOrphaned);
    }

    [Fact, SecondTier]
    public async Task The_doctor_names_a_schedule_that_no_build_registers_and_one_that_a_failing_run_blocks()
    {
        _registers = false;
        await _host.RestartAsync();
        await BlockAsync(catchesUp: false);
        using var script = new Script();

        var output = await script.RunAsync(_host.Http.BaseAddress!, "actors doctor | grep schedule");

        Assert.Matches("problem +No running silo registers the schedule removed", output);
        Assert.Contains("actors schedule delete removed", output, StringComparison.Ordinal);
        Assert.Matches("problem +The last run of sync .*earlier-run-fails", output);
        Assert.DoesNotContain("kept", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, ScheduleRunStatus.Skipped)]
    [InlineData(true, ScheduleRunStatus.Waiting)]
    public async Task The_first_run_that_a_failing_job_holds_back_names_it_and_its_cancellation_frees_the_schedule(
        bool catchesUp, ScheduleRunStatus status)
    {
        var runs = await BlockAsync(catchesUp);

        Assert.Equal((status, "earlier-run-fails"), (runs[0].Status, runs[0].Code));
        Assert.Equal("earlier-run-fails", Assert.Single((await _host.Client.GetOverviewAsync(Cancel)).ScheduleProblems).Code);
        await Eventually.HoldsAsync(() => Logged($"The job 'sync/{runs[1].Id}' of an earlier run has failed in attempt"));

        await _host.Client.Jobs.Get<Sync>(runs[1].Id).CancelAsync(cancellationToken: Cancel);
        await _host.Client.Jobs.Get<Sync>(runs[1].Id).WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        await _host.AdvanceAsync(Hour);
        await Eventually.ReadAsync(RunsAsync, later => later.Count(run => run.Status == ScheduleRunStatus.Done) == 2);
    }

    [Fact]
    public async Task Catching_up_begins_the_next_run_when_the_last_has_ended_and_not_at_its_next_look()
    {
        await Schedules.PutAsync("sync", Rare with { Cron = null, Interval = Hour, CatchUp = true }, Cancel);
        await _host.AdvanceAsync(Hour * 2);
        await Eventually.HoldsAsync(() => _gates.Count == 1);

        // From the seventh look on, the next one is a minute away, which is longer than this test waits.
        var grain = _host.Services.GetRequiredService<IGrainFactory>().GetRecordGrain<IScheduleGrain>(GrainTypes.Schedule, "sync");
        await Eventually.ReadAsync(LookAsync, looks => looks >= 8);
        _gates.Values.Single().SetResult();

        await Eventually.HoldsAsync(() => _gates.Count == 2, timeout: TimeSpan.FromSeconds(40));
        foreach (var gate in _gates.Values) gate.TrySetResult();

        async Task<int> LookAsync()
        {
            await grain.WakeAsync(Cancel);
            var store = _host.Services.GetRequiredService<StoreRecords>();
            var row = await store.ReadAsync(RecordKey.Create(GrainTypes.Schedule, "sync"), Cancel);
            return ScheduleState.Type.Read(row.Record!).Waits ?? 0;
        }
    }

    [Fact]
    public async Task A_schedule_that_is_put_again_without_its_tenant_is_removed_with_the_tenant()
    {
        using (ActorsContext.Set("tenant", "acme")) await Schedules.PutAsync("shared", Rare, Cancel);
        await Schedules.PutAsync("shared", Rare, Cancel);

        await _host.Client.StopAndPurgeAsync("tenant:acme", cancellationToken: Cancel);

        Assert.Null(await Schedules.DescribeAsync("shared", Cancel));
    }

    [Fact]
    public async Task An_operator_changes_the_time_of_a_schedule_and_keeps_its_tenant()
    {
        using (ActorsContext.Set("tenant", "bolt")) await Schedules.PutAsync("edited", Rare, Cancel);
        var stored = await _host.Http.GetFromJsonAsync<JsonNode>("/v1/schedules/edited", Cancel);

        using var reply = await _host.Http.PutAsJsonAsync("/v1/schedules/edited", new { cron = "@monthly", to = stored!["to"] }, Cancel);

        reply.EnsureSuccessStatusCode();
        var edited = await Schedules.DescribeAsync("edited", Cancel);
        Assert.Equal(("@monthly", "bolt"), (edited!.Schedule.Cron, edited.Context?["tenant"]));
    }

    private bool Logged(string text) => _log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal));

    private async Task<IEnumerable<string>> OrphansAsync()
        => (await Schedules.ListAsync(new ListSchedules(), Cancel)).Items.Where(one => one.IsOrphaned).Select(one => one.Name);

    private async Task<ScheduleRun[]> RunsAsync() => [.. (await Schedules.DescribeAsync("sync", Cancel))!.Runs];

    private async Task<ScheduleRun[]> BlockAsync(bool catchesUp)
    {
        var failing = new Schedule(ScheduleTarget.Enqueue(new Sync(Fails: true))) { Interval = Hour, CatchUp = catchesUp };
        await Schedules.PutAsync("sync", failing, Cancel);
        await _host.AdvanceAsync(Hour);
        var first = (await Eventually.ReadAsync(RunsAsync, runs => runs is [{ Status: ScheduleRunStatus.Done }]))[0];
        await Eventually.ReadAsync(() => _host.Client.Jobs.Get<Sync>(first.Id).DescribeAsync(Cancel), job => job.Attempts > 0);
        await _host.AdvanceAsync(Hour);
        return await Eventually.ReadAsync(RunsAsync, runs => runs.Length == 2);
    }

    internal sealed record Sync(bool Fails);

    internal sealed class Gates : ConcurrentDictionary<string, TaskCompletionSource>;

    internal sealed class RunSync(Gates gates) : IJob<Sync>
    {
        public Task RunAsync(Sync input, JobContext job, CancellationToken cancellationToken)
        {
            if (input.Fails) throw new IOException("The other system is down.");
            var gate = gates.GetOrAdd(job.Id, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            return gate.Task.WaitAsync(cancellationToken);
        }
    }
}
