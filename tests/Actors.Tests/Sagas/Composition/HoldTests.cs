using Actors.Locks;
using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.FamilyHost;

namespace Actors.Tests.Sagas;

public sealed class HoldTests(FamilyHost host) : IClassFixture<FamilyHost>
{
    private static readonly (SagaStatus, string?) Cancelled = (SagaStatus.Compensated, SagaErrorCodes.Cancelled);

    private readonly string _stove = NewId();

    private LockClient Locks => host.Node.Client.Locks;

    [Fact]
    public async Task Sagas_and_a_process_exclude_each_other_in_order_and_share_the_tokens()
    {
        var job = await Locks.AcquireAsync(_stove, cancellationToken: Cancel);
        var first = await WaitAsync();
        var second = await WaitAsync();
        Assert.Equal([new SagaLock("stove", _stove, FencingToken: null)], (await first.DescribeAsync(Cancel)).Locks);

        await job.DisposeAsync();

        Assert.Equal(job.FencingToken + 1, await TokenAsync(first));
        Assert.Equal([$"heat {job.FencingToken + 1}"], host.Log.Of(first.Id));
        Assert.Null(await Locks.CheckAsync(_stove, job.FencingToken + 1, Cancel));
        Assert.Null(await Locks.TryAcquireAsync(_stove, cancellationToken: Cancel));
        Assert.Empty(host.Log.Of(second.Id));
        await BoilAsync(first);
        Assert.Equal(job.FencingToken + 2, await TokenAsync(second));
    }

    [Theory]
    [InlineData(SagaVerb.Cancel)]
    [InlineData(SagaVerb.Terminate)]
    public async Task Every_end_releases_the_lock_and_leaves_the_queue(SagaVerb verb)
    {
        var holder = await HoldAsync();
        var leaving = await WaitAsync();
        var next = await WaitAsync();

        await ActAsync(leaving, verb);
        await ActAsync(holder, verb);

        await TokenAsync(next);
        Assert.Empty(host.Log.Of(leaving.Id));
    }

    [Fact]
    public async Task A_stuck_saga_keeps_its_lock_for_a_year_and_the_lock_names_it()
    {
        var holder = await HoldAsync();
        host.Log.Refused[$"{holder.Id} cool {await TokenAsync(holder)}"] = true;
        await holder.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Stuck, (await EndAsync(holder)).Status);
        var next = await WaitAsync();

        await host.Node.AdvanceAsync(TimeSpan.FromDays(300));

        Assert.Equal($"saga/cook/{holder.Id}", Assert.Single((await Locks.DescribeAsync(_stove, cancellationToken: Cancel)).Holders).Owner);
        await ActAsync(holder, SagaVerb.MarkDone);
        await TokenAsync(next);
    }

    [Fact]
    public async Task An_undo_waits_for_the_lock_that_its_step_had()
    {
        var first = await HoldAsync();
        var token = await TokenAsync(first);
        await BoilAsync(first);
        var second = await HoldAsync();

        await first.CancelAsync(cancellationToken: Cancel);
        await WaitingAsync(first, SagaWaitReason.Lock);
        Assert.Equal([$"heat {token}"], host.Log.Of(first.Id));
        await BoilAsync(second);

        Assert.Equal(Cancelled, await EndAsync(first));
        Assert.Equal([$"heat {token}", $"cool {token + 2}"], host.Log.Of(first.Id));
    }

    [Fact]
    public async Task A_break_makes_the_saga_stuck_and_a_retry_waits_for_the_lock()
    {
        var first = await HoldAsync();
        var second = await WaitAsync();

        await Locks.BreakAsync(_stove, await TokenAsync(first), "Fire.", Cancel);

        Assert.Equal(SagaErrorCodes.LockBroken, (await first.DescribeAsync(Cancel)).Error?.Code);
        var token = await TokenAsync(second);
        await first.RetryAsync(cancellationToken: Cancel);
        await WaitingAsync(first, SagaWaitReason.Lock);
        await BoilAsync(second);
        Assert.Equal(token + 1, await TokenAsync(first));
    }

    [Fact]
    public async Task A_signal_does_not_continue_a_saga_whose_lock_was_broken()
    {
        var saga = await HoldAsync();
        await Locks.BreakAsync(_stove, await TokenAsync(saga), "Fire.", Cancel);

        var signalled = await saga.SignalAsync(Cook.Boiled, new Go(), Cancel);

        Assert.Equal(SagaStatus.Stuck, signalled.Status);
    }

    [Fact]
    public async Task A_lock_stays_with_a_saga_until_its_children_have_stopped()
    {
        var hall = NewId();
        var banquet = await host.Node.Client.Sagas.StartAsync(NewId(), new BanquetInput(hall, _stove), cancellationToken: Cancel);
        var child = host.Get("cook", banquet.Id);
        await TokenAsync(child);
        var token = (await banquet.DescribeAsync(Cancel)).Locks[0].FencingToken!.Value;

        var refused = await Assert.ThrowsAsync<ActorsException>(() => Locks.BreakAsync(hall, token, "Fire.", Cancel));
        await banquet.TerminateAsync(cancellationToken: Cancel);

        Assert.Contains($"'cook/{banquet.Id}'", refused.Message);
        await using var job = await Locks.AcquireAsync(hall, wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Terminated, (await child.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Of_two_sagas_that_take_two_locks_in_opposite_order_one_compensates()
    {
        var oven = NewId();
        SagaHandle[] sagas = [await HoldAsync(new CookInput(_stove, oven)), await HoldAsync(new CookInput(oven, _stove))];

        await Task.WhenAll(sagas.Select(saga => saga.SignalAsync(Cook.Boiled, new Go(), Cancel)));

        var ends = await Task.WhenAll(sagas.Select(saga => UntilAsync(saga, now => now.IsFinal || now.Step == "eaten")));
        var victim = Assert.Single(ends, end => end.IsFinal);
        Assert.Equal(SagaErrorCodes.Deadlock, victim.Error!.Code);
        Assert.All([_stove, oven, .. sagas.Select(saga => saga.Id)], (string name) => Assert.Contains(name, victim.Error.Detail));
    }

    [Fact]
    public async Task A_child_that_needs_its_parents_lock_is_a_deadlock()
    {
        var banquet = await host.Node.Client.Sagas.StartAsync(NewId(), new BanquetInput(_stove, _stove), cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.Deadlock), await EndAsync(banquet));
        await HoldAsync();
    }

    [Fact]
    public async Task In_JSON_a_semaphore_admits_as_many_sagas_as_it_has_permits()
    {
        var name = await host.DefineAsync("""
            {'input':{'kitchen':'string'},'steps':[{'name':'place','hold':'{{input.kitchen}}','permits':2,'steps':[
              {'name':'boiled','signal':{'choice':'string'},'timeoutSeconds':3600},
              {'name':'note','class':'pivot','do':{'saga':'refund','id':'{{id}}-{{results.place.fencingToken}}'}}]}]}
            """);
        List<SagaHandle> sagas = [];
        foreach (var reason in new[] { SagaWaitReason.Signal, SagaWaitReason.Signal, SagaWaitReason.Lock })
        {
            sagas.Add(await host.StartJsonAsync(name, NewId(), $"{{'kitchen':'{_stove}'}}"));
            await WaitingAsync(sagas[^1], reason);
        }

        var token = await TokenAsync(sagas[0]);
        await sagas[0].SignalAsync(Cook.Boiled, new Go(), Cancel);

        await TokenAsync(sagas[2]);
        Assert.Equal(["refund"], host.Log.Of($"{sagas[0].Id}-{token}"));
    }

    [Fact]
    public async Task A_saga_notes_that_a_busy_semaphore_has_kept_another_size()
    {
        List<SagaHandle> sagas = [];
        foreach (var permits in new[] { 3, 1 })
        {
            var name = await host.DefineAsync($$"""
                {'input':{},'steps':[{'name':'place','hold':'{{_stove}}','permits':{{permits}},'steps':[
                  {'name':'boiled','signal':{},'timeoutSeconds':3600}]}]}
                """);
            sagas.Add(await host.StartJsonAsync(name, NewId()));
            await TokenAsync(sagas[^1]);
        }

        var note = Assert.Single(await sagas[1].HistoryAsync(Cancel), entry => entry.Code == SagaErrorCodes.PermitsDiffer);
        Assert.Contains("SetPermitsAsync", note.Detail);
        Assert.DoesNotContain(await sagas[0].HistoryAsync(Cancel), entry => entry.Code is not null);
    }

    [Fact]
    public async Task A_saga_that_does_not_get_its_lock_in_time_compensates_and_leaves_the_queue()
    {
        var holder = await HoldAsync();
        var supper = await StartSupperAsync();
        await WaitingAsync(supper, SagaWaitReason.Lock);
        await host.Node.AdvanceAsync(TimeSpan.FromMinutes(119));
        await WaitingAsync(supper, SagaWaitReason.Lock);

        await host.Node.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.LockTimeout), await EndAsync(supper));
        var next = await WaitAsync();
        await BoilAsync(holder);
        await TokenAsync(next);
        Assert.Empty(host.Log.Of(supper.Id));
    }

    [Fact]
    public async Task After_the_pivot_a_timeout_makes_the_saga_stuck_and_a_retry_waits_again()
    {
        var supper = await StartSupperAsync();
        await WaitingAsync(supper, SagaWaitReason.Signal);
        var holder = await HoldAsync();
        await supper.SignalAsync(Cook.Eaten, new Go(), Cancel);
        await WaitingAsync(supper, SagaWaitReason.Lock);

        await host.Node.AdvanceAsync(TimeSpan.FromHours(3));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.LockTimeout), await EndAsync(supper));
        await supper.RetryAsync(cancellationToken: Cancel);
        await WaitingAsync(supper, SagaWaitReason.Lock);
        await BoilAsync(holder);
        Assert.Equal(SagaStatus.Completed, (await EndAsync(supper)).Status);
    }

    [Fact]
    public async Task An_undo_waits_for_its_lock_beyond_the_timeout()
    {
        var supper = await StartSupperAsync();
        await WaitingAsync(supper, SagaWaitReason.Signal);
        var holder = await HoldAsync();
        await supper.CancelAsync(cancellationToken: Cancel);
        await WaitingAsync(supper, SagaWaitReason.Lock);

        await host.Node.AdvanceAsync(TimeSpan.FromDays(2));
        await BoilAsync(holder);

        Assert.Equal(Cancelled, await EndAsync(supper));
        Assert.Equal(["heat", "cool"], host.Log.Of(supper.Id));
    }

    [Fact]
    public async Task A_grant_that_the_saga_sees_only_after_its_timeout_wins()
    {
        var holder = await HoldAsync();
        var supper = await StartSupperAsync();
        await WaitingAsync(supper, SagaWaitReason.Lock);
        await ActAsync(supper, SagaVerb.Pause);
        await BoilAsync(holder);
        await host.Node.AdvanceAsync(TimeSpan.FromHours(3));

        await ActAsync(supper, SagaVerb.Resume);

        await WaitingAsync(supper, SagaWaitReason.Signal);
    }

    [Fact]
    public async Task In_JSON_a_hold_has_a_timeout_too()
    {
        await HoldAsync();
        var name = await host.DefineAsync($$"""
            {'input':{},'steps':[{'name':'place','hold':'{{_stove}}','timeoutSeconds':60,'steps':[{'name':'rest','delaySeconds':1}]}]}
            """);
        var saga = await host.StartJsonAsync(name, NewId());
        await WaitingAsync(saga, SagaWaitReason.Lock);

        await host.Node.AdvanceAsync(TimeSpan.FromSeconds(61));

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.LockTimeout), await EndAsync(saga));
    }

    [Fact]
    public async Task A_lock_that_is_used_in_another_mode_fails_the_step_with_its_code()
    {
        var request = new LockRequest { Mode = LockMode.Semaphore, Permits = 2 };
        await using var job = await Locks.AcquireAsync(_stove, request: request, cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Stuck, "lock-mode-conflict"), await EndAsync(await StartAsync()));
    }

    [Fact]
    [SecondTier]
    public async Task Holders_and_their_queue_outlast_a_crash()
    {
        SagaHandle[] sagas = [await HoldAsync(), await WaitAsync(), await WaitAsync()];

        await host.Node.RestartAsync(crash: true);

        foreach (var saga in sagas.Select(saga => host.Get("cook", saga.Id)))
        {
            await TokenAsync(saga);
            await BoilAsync(saga);
        }
    }

    private static async Task<long> TokenAsync(SagaHandle saga)
    {
        var holding = await UntilAsync(saga, now => now is { WaitsFor: SagaWaitReason.Signal, Locks: [{ FencingToken: not null }] });
        return holding.Locks[0].FencingToken!.Value;
    }

    private static async Task BoilAsync(SagaHandle saga)
    {
        await saga.SignalAsync(Cook.Boiled, new Go(), Cancel);
        await UntilAsync(saga, now => now.Step == "eaten");
    }

    private Task<SagaHandle> StartAsync(CookInput? input = null)
        => host.Node.Client.Sagas.StartAsync(NewId(), input ?? new CookInput(_stove), cancellationToken: Cancel);

    private Task<SagaHandle> StartSupperAsync()
        => host.Node.Client.Sagas.StartAsync(NewId(), new SupperInput(_stove), cancellationToken: Cancel);

    private async Task<SagaHandle> HoldAsync(CookInput? input = null)
    {
        var saga = await StartAsync(input);
        await TokenAsync(saga);
        return saga;
    }

    private async Task<SagaHandle> WaitAsync()
    {
        var saga = await StartAsync();
        await WaitingAsync(saga, SagaWaitReason.Lock);

        // The time is the saga's place in the queue.
        await host.Node.AdvanceAsync(TimeSpan.FromMilliseconds(1));
        return saga;
    }
}
