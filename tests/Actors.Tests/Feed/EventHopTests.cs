using System.Collections.Immutable;
using Actors.Feed;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Records;

namespace Actors.Tests.Feed;

public sealed class EventHopTests
{
    [Fact]
    public async Task An_event_has_the_hops_of_its_own_call_and_the_plain_name_of_its_caller()
    {
        await using var host = await ActorsTestHost.StartAsync();
        int[] counts = [3, 0, 300];
        foreach (var hops in counts)
        {
            new CalledBy("subscription/copy") { Chain = new(hops, Width: 0) }.Enter();
            await host.Client.Entities.ExecuteAsync("document", "a", "put", $$"""{"value":{{hops}}}""", cancellationToken: Cancel);
        }

        var read = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "entity" }, Cancel);
        Assert.Equal(counts, read.Events.Select(one => one.Hops));
        Assert.All(read.Events, one => Assert.Equal("subscription/copy", one.By));
    }

    [Theory]
    [InlineData(0, 9, 0)]
    [InlineData(9, 0, 0)]
    [InlineData(1, 1, 1)]
    [InlineData(4, 9, 4)]
    public void An_event_that_replaces_another_has_the_fewer_hops(int first, int second, int expected)
        => Assert.Equal([expected], CommitTogether(new RecordEvent("changed", 1, LatestOnly: true), first, second));

    [Fact]
    public void Other_events_of_one_commit_keep_their_hops() => Assert.Equal([9, 0, 2], CommitTogether(new RecordEvent("put", 1), 9, 0, 2));

    [Theory]
    [InlineData(6, false)]
    [InlineData(1, true)]
    [InlineData(0, true)]
    public void A_wide_chain_is_a_loop_only_after_a_subscription(int sendsInARow, bool isLoop)
    {
        var sends = Enumerable.Range(0, sendsInARow)
            .Aggregate(CausalChain.None, (chain, stage) => chain.OfSend(sends: 4, "entity/stage", $"step-{stage}"));
        var cause = new CausalChain(Hops: 6, Width: 4096, sends.Path);

        Assert.Equal(isLoop, cause.OfEvents().IsProbableLoop);
    }

    [Fact]
    public void What_was_due_has_no_hops() => Assert.Equal([0], CommitTogether(new RecordEvent("expired", 1, IsDue: true), 9));

    [Fact]
    public void Events_of_one_type_widen_a_chain_and_their_copies_keep_the_width()
    {
        var write = WriteOf([new("put", 1), new("put", 2), new("moved", 3)], 5);
        var mirrored = write with { Key = RecordKey.Create("audit", "k") };

        Assert.Equal([2, 2, 1], write.Events.Select(one => EventIds.WidthOf(one.Id!.Value)));
        Assert.Equal([2, 2, 1], mirrored.Events.Select(one => EventIds.WidthOf(one.Id!.Value)));
    }

    [Theory]
    [InlineData(4, 9, 4)]
    [InlineData(0, 9, 0)]
    public void An_event_that_a_copy_of_a_write_adds_has_the_fewest_hops_of_the_commit(int first, int second, int expected)
    {
        var write = WriteOf([], first, second);

        Assert.Equal([expected], HopsOf(write with { Events = [new NewEvent("audit", "{}")] }));
    }

    private static IEnumerable<int> CommitTogether(RecordEvent emitted, params int[] counts) => HopsOf(WriteOf([emitted], counts));

    private static IEnumerable<int> HopsOf(RecordWrite write) => write.Events.Select(one => EventIds.HopsOf(one.Id ?? Guid.NewGuid()));

    private static RecordWrite WriteOf(ImmutableArray<RecordEvent> emitted, params int[] counts)
    {
        var image = default(RecordImage<Tally>);
        var commands = new List<PendingCommand<Tally>>();
        foreach (var hops in counts)
        {
            new CalledBy("caller") { Chain = new(hops, Width: 0) }.Enter();
            commands.Add(new PendingCommand<Tally, bool>((_, _) => Decide.Write(new Tally(1), true, emitted), request: null));
            commands[^1].Apply(new RecordType<Tally>(), ref image, default);
        }

        return RecordWrites.TryBuild(CellBench.Key, new RecordType<Tally>(), default, image, commands)!;
    }
}
