using System.Collections.Concurrent;
using Actors.Entities;
using Actors.Storage;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Inbox;

/// <summary>The commands of a batch for one entity, which share a write after the first.</summary>
public sealed class FollowingCommandTests(TillHost node) : IClassFixture<TillHost>
{
    private readonly string _id = $"{Guid.NewGuid()}";
    private readonly ConcurrentQueue<RecordWrite> _writes = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hundred_commands_take_two_commits_and_each_has_its_reply_version_and_event(bool atMostOnce)
    {
        Disturb(_ => CommitFault.None);
        var outcomes = await SendAsync([.. Enumerable.Range(1, 100).Select(cents => Ring(cents, new() { AtMostOnce = atMostOnce }))]);

        Assert.Equal(Enumerable.Range(1, 100).Select(n => $"{n * (n + 1) / 2}"), outcomes.Select(outcome => outcome.Value.Body));
        Assert.Equal(Enumerable.Range(0, 100).Select(n => (long)n), outcomes.Select(one => one.Value.Version - outcomes[0].Value.Version));
        Assert.Equal([1, 99], _writes.Select(write => write.Events.Length));
        Assert.Equal(outcomes[^1].Value.Version, _writes.Last().NewVersion);
    }

    [Theory]
    [InlineData(CommitFault.ThrowBefore)]
    [InlineData(CommitFault.ThrowAfter)]
    internal async Task Commands_whose_shared_write_is_in_doubt_are_executed_once(CommitFault fault)
    {
        Disturb(number => number == 2 ? fault : CommitFault.None);

        var outcomes = await SendAsync(Ring(1), Ring(10), Ring(100));

        Assert.Equal(["1", "11", "111"], outcomes.Select(outcome => outcome.Value.Body));
        Assert.Equal(111, await SumAsync());
    }

    [Fact]
    public async Task Commands_without_ids_whose_write_is_in_doubt_are_not_called_unattempted()
    {
        Disturb(number => number == 2 ? CommitFault.ThrowAfter : CommitFault.None);
        var once = new ExecuteOptions { AtMostOnce = true };

        var outcomes = await SendAsync(Ring(1, once), Ring(10, once), Ring(100, once), Ring(1000));

        ActorsErrorCode?[] unknown = [.. Enumerable.Repeat(ActorsErrorCode.OutcomeUnknown, 3)];
        Assert.Equal([.. unknown, ActorsErrorCode.NotAttempted], outcomes.Select(outcome => outcome.Error?.Code));
        Assert.Equal(111, await SumAsync());
    }

    [Fact]
    public async Task A_command_that_was_executed_before_is_replayed_among_new_ones()
    {
        await node.RingAsync(_id, 10, "old");

        var outcomes = await SendAsync(Ring(1), Ring(2), Ring(10, new() { RequestId = "old" }), Ring(3));

        Assert.Equal(
            [("11", false), ("13", false), ("10", true), ("16", false)], outcomes.Select(one => (one.Value.Body, one.Value.Replayed)));
    }

    [Fact]
    public async Task An_id_that_a_batch_has_twice_is_executed_once()
    {
        var twice = Ring(10, new() { RequestId = "twice" });

        var outcomes = await SendAsync(Ring(1), twice, Ring(2), twice);

        Assert.True(outcomes[3].Value.Replayed);
        Assert.Equal(13, await SumAsync());
    }

    [Fact]
    public async Task A_handler_that_fails_holds_back_the_later_commands_and_a_failed_condition_does_not()
    {
        var outcomes = await SendAsync(Ring(1), Ring(2), Ring(4, new() { IfVersion = 0 }), Ring(8), Ring(0), Ring(16));

        Assert.Equal(
            [null, null, ActorsErrorCode.PreconditionFailed, null, ActorsErrorCode.HandlerFailed, ActorsErrorCode.NotAttempted],
            outcomes.Select(outcome => outcome.Error?.Code));
        Assert.Equal(11, await SumAsync());
    }

    [Fact]
    public async Task A_state_that_is_too_large_is_refused_also_if_a_later_command_replaces_it()
    {
        var text = new string('x', 1_000_000);
        var stored = $$$"""{"value":{"a":"{{{text}}}"}}""";
        string[] patches = ["""{"b":1}""", $$"""{"b":"{{text[..60_000]}}"}""", """{"b":null}"""];
        await node.Host.Client.Entities.ExecuteAsync("document", _id, "put", stored, cancellationToken: Cancel);

        var outcomes = await SendAsync(
            [.. patches.Select(patch => new BatchCommand("document", _id, "patch", $$"""{"value":{{patch}}}"""))]);

        Assert.Equal([null, ActorsErrorCode.TooLarge, null], outcomes.Select(outcome => outcome.Error?.Code));
    }

    [Fact]
    public async Task A_command_that_was_executed_keeps_its_reply_if_the_batch_reaches_a_limit_before_its_turn()
    {
        var sequence = new CommandSequence(node.Host.Client.Entities.Calls, [Ring(1), Ring(2)]);
        await sequence.ExecuteAsync(0, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        var skipped = new BatchOutcome<Executed>(new ActorsException(new Refusal(ActorsErrorCode.NotAttempted, "Too late.")));

        Assert.Equal("3", sequence.Correct(1, skipped).Value.Body);
    }

    private BatchCommand Ring(int cents, ExecuteOptions? options = null) => BatchCommand.For(_id, new TillHost.Ring(cents), options);

    private Task<IReadOnlyList<BatchOutcome<Executed>>> SendAsync(params BatchCommand[] commands)
        => node.Host.Client.Entities.ExecuteManyAsync(commands, Cancel);

    private Task<int> SumAsync() => node.RingAsync(_id, -1, "sum");

    /// <summary>Notes the entity's writes, and chooses a fault by their number, from 1.</summary>
    private void Disturb(Func<int, CommitFault> faultOf) => node.Database.OnCommit = writes =>
    {
        if (writes.FirstOrDefault(write => write.Key.Key == _id) is not { } own) return CommitFault.None;
        _writes.Enqueue(own);
        return faultOf(_writes.Count);
    };
}
