using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Inbox;

/// <summary>What a caller learns when a request is repeated.</summary>
public sealed class RepeatTests(RepeatTests.Node node) : IClassFixture<RepeatTests.Node>
{
    private EntityClient Entities => node.Host.Client.Entities;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_with_its_own_id_that_has_changed_nothing_is_not_decided_again(bool isInBatch)
    {
        var id = $"unchanged-{isInBatch}";
        Assert.False(await LeaveAsync());
        await Entities.Get<Guests>(id).ExecuteAsync(new Arrive("ada"), null, Cancel);

        Assert.False(await LeaveAsync());

        async Task<bool> LeaveAsync()
        {
            var options = new ExecuteOptions { RequestId = "once" };
            if (!isInBatch) return await Entities.Get<Guests>(id).ExecuteAsync(new Leave("ada"), options, Cancel);

            BatchCommand[] items = [new("guests", id, "leave", """{"name":"ada"}""", options)];
            return (await Entities.ExecuteManyAsync(items, cancellationToken: Cancel))[0].Value.As<bool>().Reply;
        }
    }

    [Theory]
    [InlineData("read", 1)]
    [InlineData("lost", 2)]
    public async Task A_reply_under_a_generated_id_is_stored_only_if_an_earlier_attempt_may_still_arrive(string id, int nextVersion)
    {
        await Entities.Get<Guests>(id).ExecuteAsync(new Leave("ada"), null, Cancel);

        Assert.Equal(nextVersion, (await Entities.Get<Guests>(id).ExecuteVersionedAsync(new Arrive("ada"), null, Cancel)).Version);
    }

    [Theory]
    [InlineData("ada", "was executed")]
    [InlineData("", "was refused")]
    public async Task Other_values_under_a_used_id_learn_what_became_of_the_first_request(string first, string outcome)
    {
        var guests = Entities.Get<Guests>($"reused-{first}");
        var options = new ExecuteOptions { RequestId = "once" };
        await Record.ExceptionAsync(() => guests.ExecuteAsync(new Arrive(first), options, Cancel));

        var reused = await Assert.ThrowsAsync<EntityRefusedException>(() => guests.ExecuteAsync(new Arrive("bob"), options, Cancel));

        Assert.Equal(ActorsErrorCode.RequestIdReused, reused.Code);
        Assert.Contains(outcome, reused.Message, StringComparison.Ordinal);
        Assert.Equal(first == "", reused.Message.Contains("Use a new id", StringComparison.Ordinal));
    }

    public sealed class Node : SharedHost
    {
        private int _calls;

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Guests>(),
            silo => silo.AddOutgoingGrainCallFilter(LoseFirstCallAsync));

        private Task LoseFirstCallAsync(IOutgoingGrainCallContext context)
        {
            var isLost = context.TargetId == GrainIds.Of("entity/guests", "lost") && Interlocked.Increment(ref _calls) == 1;
            return isLost ? throw new TimeoutException() : context.Invoke();
        }
    }

    [Entity("guests")]
    internal sealed class Guests : Entity<GuestList>, IHandle<Arrive, bool>, IHandle<Leave, bool>
    {
        public HandlerResult<bool> Handle(Arrive command)
        {
            if (command.Name == "") return Refuse("nameless", "A guest needs a name.");
            State.Names.Add(command.Name);
            return Update(State, true);
        }

        public HandlerResult<bool> Handle(Leave command) => State.Names.Remove(command.Name) ? Update(State, true) : Reply(false);
    }

    internal sealed record GuestList
    {
        public HashSet<string> Names { get; init; } = [];
    }

    internal sealed record Arrive(string Name) : ICommand<Guests, bool>;

    internal sealed record Leave(string Name) : ICommand<Guests, bool>;
}
