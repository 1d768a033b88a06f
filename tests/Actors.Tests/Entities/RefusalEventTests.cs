using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Testing;

namespace Actors.Tests.Entities;

/// <summary>What a handler records and emits with a refusal.</summary>
public sealed class RefusalEventTests
{
    private static readonly Moment Now = new(TimeSpan.Zero, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public void A_refusal_publishes_its_event_and_leaves_the_entity_as_it_is()
    {
        var door = new EntityState { State = EntityValue.Of(new DoorState()), Version = 3, CreatedAt = Now.Utc, UpdatedAt = Now.Utc };

        var decision = Knock(new RecordImage<EntityState>(door, 5));

        Assert.True(decision.Writes);
        Assert.Equal("knocked", Assert.Single(decision.Events).Type);
        Assert.Equal(door, decision.Next);
    }

    [Fact]
    public void A_refusal_publishes_its_event_and_creates_no_entity()
    {
        var decision = Knock(new RecordImage<EntityState>(null, 5));

        Assert.True(decision.Writes);
        Assert.Equal("knocked", Assert.Single(decision.Events).Type);
        Assert.Null(decision.Next?.State);
    }

    [Fact]
    [SecondTier]
    public async Task A_repeat_publishes_nothing_and_a_refusal_that_would_lose_its_state_or_event_is_a_failure()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Door>());
        var door = host.Grains.GetGrain<ICommandGrain>(GrainIds.Of("entity/refusing-door", "a"));
        var plain = new CommandCall { Command = "rap", Body = """{"isCounted":false}""", RequestId = "r" };
        foreach (var call in new[] { plain, plain }) await door.ExecuteAsync(call, Cancel);

        foreach (var body in (string[])["""{"isCounted":true}""", """{"isCounted":false}"""])
        {
            var reply = await door.ExecuteAsync(DurableCommand.ForOutbox("rap", body, Guid.NewGuid(), DateTimeOffset.UtcNow), Cancel);
            var failed = Assert.IsType<CommandOutcome.HandlerFailed>(CommandOutcome.Of(reply));
            Assert.Contains("Recording or Emit", failed.Refusal.Cause, StringComparison.Ordinal);
        }

        var events = await host.Client.Events.ReadAsync(new() { After = "", Kind = "entity/refusing-door" }, Cancel);
        Assert.Single(events.Events);
        Assert.Null(await host.Client.Entities.Get<Door>("a").DescribeAsync(Cancel));
    }

    private static Decision<EntityState, CommandReply> Knock(RecordImage<EntityState> image)
    {
        var type = EntityTypeReader.Read(typeof(Door), new EntityOptions(), [])!;
        var command = type.Read("rap", """{"isCounted":false}""", out _)!;
        return EntityMachine.Execute(image, new EntityRequest { Id = "a", Command = command, Lifetime = type.Lifetime }, Now);
    }

    internal sealed record DoorState(int Knocks = 0)
    {
        public DoorState() : this(0)
        {
        }
    }

    internal sealed record Rap(bool IsCounted) : ICommand<Door, bool>;

    internal sealed record Knocked;

    [Entity("refusing-door")]
    internal sealed class Door : Entity<DoorState>, IHandle<Rap, bool>
    {
        public HandlerResult<bool> Handle(Rap command)
        {
            var refusal = Refuse("closed", "The door is closed.");
            return command.IsCounted ? refusal.Recording(new DoorState(State.Knocks + 1)) : refusal.Emit(new Knocked());
        }
    }
}
