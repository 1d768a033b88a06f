using Actors.Entities;
using Actors.Hosting;
using Actors.Jobs;
using Actors.RateLimits;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Testing;

/// <summary>Moves the clock of a node under test, and waits for what has become due. It outlives restarts of the node.</summary>
internal sealed class TestTime : IDisposable
{
    private const int DueRecordsMax = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly ReminderTicks _reminders = new();

    internal TestClock Clock { get; init; } = new();

    /// <summary>Prepares a silo for a clock that jumps. Call it after <c>AddActors</c>.</summary>
    internal static void Prepare(IServiceCollection services)
    {
        // Orleans otherwise forgets reminders until ten minutes before they are due, and skips those that a move of the clock has passed.
        services.Configure<ReminderOptions>(reminders => reminders.ReminderLoadingWindow = TimeSpan.FromDays(36500));

        // Each test would otherwise wait for the permits that an earlier process might have granted.
        services.AddSingleton(new PermitPoolStart(TimeSpan.Zero));

        // A call that is under way must not time out because the test moves the clock. Timers of grains follow it.
        string[] areas =
        [
            TimeProviderNames.ActivationManagement, TimeProviderNames.GrainDirectory, TimeProviderNames.Membership,
            TimeProviderNames.Messaging, TimeProviderNames.SystemTimers,
        ];
        foreach (var area in areas) services.AddKeyedSingleton(area, TimeProvider.System);
    }

    /// <summary>Waits until the node's schedules exist. Otherwise a test could move the clock past their first runs.</summary>
    internal static Task AwaitSchedulesAsync(IServiceProvider node)
    {
        var work = new UnfinishedWork([node]);
        return UntilNoneAsync(() => Task.FromResult(work.FindUnstoredSchedule()));
    }

    /// <summary>
    /// Moves the clock, and that of a database. A commit between the two jumps would set a wrong due time. So the database returns a
    /// pause, which ends when both clocks have moved.
    /// </summary>
    internal async Task AdvanceAsync(IServiceProvider node, TimeSpan time, Func<TimeSpan, Task<IDisposable>>? advanceDatabase)
    {
        if (node.GetRequiredService<TimeProvider>() != Clock)
        {
            throw new InvalidOperationException("This host uses the TimeProvider that you have registered. Advance that one instead.");
        }

        // The timers that the clock fires run in this flow, and serve all tenants.
        ActorsContext.Empty.Enter();

        // What the application has left to do belongs to the time before the jump.
        var pending = new PendingWork([node], timeout: null, CancellationToken.None);
        await UntilNoneAsync(pending.DrainAsync).ConfigureAwait(false);
        var silo = node.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        while (_reminders.AreRunning(silo)) await Task.Delay(Pause).ConfigureAwait(false);

        // Such a jump would make a send that is under way fail, or too old to be repeated.
        var store = node.GetRequiredService<RecordStore>();
        if (time >= SendMachine.Patience) await UntilNoneAsync(() => FindSendAsync(store)).ConfigureAwait(false);

        var pause = advanceDatabase is null ? null : await advanceDatabase(time).ConfigureAwait(false);
        using (pause) MoveClock(node, time);
        var now = Clock.GetUtcNow();
        await node.GetRequiredService<JobPuller>().CatchUpAsync().WaitAsync(Settling.TimeoutDefault).ConfigureAwait(false);
        await UntilNoneAsync(() => pending.DrainAroundAsync(() => FindDueAsync(store, now))).ConfigureAwait(false);
    }

    public void Dispose() => _reminders.Dispose();

    private void MoveClock(IServiceProvider node, TimeSpan time)
    {
        lock (node.GetRequiredService<PurgeService>().ClockGate) Clock.Advance(time);
    }

    private static Task UntilNoneAsync(Func<Task<string?>> find) => Settling.UntilNoneAsync(find, timeout: null, CancellationToken.None);

    private static async Task<string?> FindSendAsync(RecordStore store)
    {
        var due = await Task.WhenAll(store.ScanDue(SlotRange.All, DueRecordsMax, CancellationToken.None)).ConfigureAwait(false);
        var keys = due.SelectMany(records => records).Select(record => record.Key);
        foreach (var key in keys.Where(key => key.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal)))
        {
            if ((await store.ReadAsync(key, CancellationToken.None).ConfigureAwait(false)).Record is not { } row) continue;
            var isSending = SendList.Heads(EntityState.Type.Read(row).Sends).Any(send => send.Failure is null);
            if (isSending) return $"'{key}' has a send under way.";
        }

        return null;
    }

    private static async Task<string?> FindDueAsync(RecordStore store, DateTimeOffset now)
    {
        var due = await Task.WhenAll(store.ScanDue(SlotRange.All, 1, CancellationToken.None)).ConfigureAwait(false);
        return due.SelectMany(records => records).Where(record => record.DueAt <= now)
            .Select(record => $"'{record.Key}' is due, but could not be handled.").FirstOrDefault();
    }
}
