using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Jobs.KeyHost;

namespace Actors.Tests.Jobs;

/// <summary>An enqueue meets a run of its key that waits in a backlog, or is running.</summary>
public sealed class NextRunTests : IAsyncLifetime
{
    private const string Key = "key";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly Syncs _runs = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(_runs.AddTo);

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_replacement_that_is_due_keeps_the_place_in_a_backlog()
    {
        await Jobs.EnqueueAsync(new HeldSync("hang", "lock"), new() { Id = "first" }, Cancel);
        var first = await _runs.UntilAsync("first", 1);
        await Jobs.EnqueueAsync(new HeldSync("old", "lock"), new() { Key = Key }, Cancel);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(1));
        await Jobs.EnqueueAsync(new HeldSync("later", "lock"), new() { Id = "later" }, Cancel);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(1));

        await Jobs.EnqueueAsync(new HeldSync("new", "lock"), new() { Key = Key, Replace = true }, Cancel);
        first.Ended.SetResult();
        await Jobs.UntilCountAsync("held-sync", JobStatus.Succeeded, 3);

        Assert.Equal(["hang", "new", "later"], _runs.All.Select(run => run.Text));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_run_that_throws_after_it_was_replaced_is_not_retried(bool replaces, int attempts)
    {
        var job = await Jobs.EnqueueAsync(new Sync("hang"), new() { Key = Key }, Cancel);
        var running = await _runs.UntilAsync(Key, 1);
        await Jobs.EnqueueAsync(new Sync("moved"), new() { Key = Key, Replace = replaces, Delay = 5 * Hour }, Cancel);

        running.Ended.SetException(new IOException("No answer."));
        await UntilAsync(job, found => found.Attempts == 1);
        await _host.AdvanceAsync(Hour);
        (await _runs.UntilAsync(Key, attempts)).Ended.TrySetResult();
        await _host.AdvanceAsync(4 * Hour);
        await _runs.UntilAsync(Key, attempts + 1);

        Assert.Equal([.. Enumerable.Repeat("hang", attempts), "moved"], _runs.TextsOf(Key));
    }

    [Fact]
    public async Task Both_runs_can_have_all_tags_and_a_full_context()
    {
        var job = await EnqueueTaggedAsync("hang");
        var running = await _runs.UntilAsync(Key, 1);

        await EnqueueTaggedAsync("next");
        running.Ended.SetResult();
        await StopAsync(job);

        Assert.Equal(["hang", "next"], _runs.TextsOf(Key));
    }

    private async Task<JobHandle> EnqueueTaggedAsync(string text)
    {
        using var outer = ActorsContext.Empty.EnterScope();
        for (var value = 0; value < ActorsContext.ValuesMax; value++) _ = ActorsContext.Set($"value{value}", text);
        var tags = Enumerable.Range(0, SagaRules.TagsMax).Select(tag => $"{text}:{tag}");
        return await Jobs.EnqueueAsync(new Sync(text), new() { Key = Key, Tags = [.. tags] }, Cancel);
    }
}
