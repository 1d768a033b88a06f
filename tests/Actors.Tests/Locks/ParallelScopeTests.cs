using Actors.Locks;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Tasks that run beside each other in one scope, over real grains.</summary>
[Collection(nameof(LockNode))]
public sealed class ParallelScopeTests(LockNode node)
{
    private readonly string _name = LockNode.Name();

    private LockClient Locks => node.Host.Client.Locks;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_task_does_not_get_the_lock_that_its_sibling_holds(bool parentHolds)
    {
        using var scope = LockScope.Begin();
        await using var parent = parentHolds ? await Locks.AcquireAsync(_name, cancellationToken: Cancel) : null;
        var leave = new TaskCompletionSource();
        var first = await EnterAsync(leave.Task);

        Assert.False(await CanEnterAsync());
        Assert.Null(await Locks.TryAcquireAllAsync([_name], cancellationToken: Cancel));

        leave.SetResult();
        await first.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.True(await CanEnterAsync());
    }

    [Fact]
    public async Task A_task_that_would_wait_long_for_its_own_scope_is_told_why_it_is_refused()
    {
        using var scope = LockScope.Begin();
        var leave = new TaskCompletionSource();
        var first = await EnterAsync(leave.Task);

        var second = Locks.AcquireAsync(_name, wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
        var refused = await Assert.ThrowsAsync<ActorsException>(() => second);
        Assert.Equal(ActorsErrorCode.Deadlock, refused.Code);
        Assert.Contains("a scope of its own", refused.Message, StringComparison.Ordinal);
        leave.SetResult();
        await first.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    public async Task Several_tasks_that_would_wait_for_their_caller_are_all_refused()
    {
        using var scope = LockScope.Begin();
        await using var parent = await Locks.AcquireAsync(_name, cancellationToken: Cancel);
        var leave = new TaskCompletionSource();
        var first = await EnterAsync(leave.Task);

        Task[] others = [WaitAsync(), WaitAsync()];

        foreach (var other in others) Assert.Equal(ActorsErrorCode.Deadlock, (await Assert.ThrowsAsync<ActorsException>(() => other)).Code);
        leave.SetResult();
        await first.WaitAsync(Eventually.DefaultTimeout, Cancel);

        async Task WaitAsync() => await Locks.AcquireAsync(_name, wait: TimeSpan.FromSeconds(10), cancellationToken: Cancel);
    }

    [Fact]
    public async Task Calls_one_after_another_share_the_locks_of_their_caller_at_any_depth()
    {
        using var scope = LockScope.Begin();
        await using var all = await Locks.AcquireAllAsync([_name, $"{_name}-other"], cancellationToken: Cancel);
        await DescendAsync(3);
        await Task.Run(() => DescendAsync(3), Cancel);

        async Task DescendAsync(int depth)
        {
            await using var inner = await Locks.AcquireAsync(_name, cancellationToken: Cancel);
            Assert.Equal(all.Tokens[_name], inner.FencingToken);
            for (var i = 0; depth > 0 && i < 2; i++) await DescendAsync(depth - 1);
        }
    }

    /// <summary>Starts a task that holds the lock until it may leave, and returns it when it is inside.</summary>
    private async Task<Task> EnterAsync(Task leave)
    {
        var inside = new TaskCompletionSource();
        var holding = HoldAsync();
        await await Task.WhenAny(inside.Task, holding).WaitAsync(Eventually.DefaultTimeout, Cancel);
        return holding;

        async Task HoldAsync()
        {
            await using var held = await Locks.AcquireAsync(_name, cancellationToken: Cancel);
            inside.SetResult();
            await leave.WaitAsync(Eventually.DefaultTimeout, Cancel);
        }
    }

    private async Task<bool> CanEnterAsync()
    {
        await using var held = await Locks.TryAcquireAsync(_name, cancellationToken: Cancel);
        return held is not null;
    }
}
