using System.Collections.Immutable;
using Actors.Entities;
using Actors.Erasure;
using Actors.Records;

namespace Actors.Tests.Entities;

/// <summary>Wrong decisions about an entity are stopped. The machines' simulations and the model show that right ones pass.</summary>
public sealed class EntityInvariantTests
{
    private const long RowVersion = 5;

    private static readonly DateTimeOffset T0 = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Moment Now = new(TimeSpan.Zero, T0);
    private static readonly EntityState Entity = new() { State = EntityValue.Parse("{}"), Version = 3 };
    private static readonly EntityState Sender = Entity with { Sends = [Send("a"), Send("b"), Send("c")], DueAt = T0 };

    [Fact]
    public void A_changed_entity_has_the_version_of_its_write()
    {
        var changed = Entity with { State = EntityValue.Parse("""{"a":1}""") };

        Assert.Null(Check(Entity, changed with { Version = RowVersion + 1 }));
        Assert.Equal("an entity changes without a new version", Check(Entity, changed));
        Assert.Equal("an entity changes without a new version", Check(null, changed with { Version = RowVersion }));
        Assert.Equal("an entity's version is above that of its row", Check(Entity, changed with { Version = RowVersion + 2 }));
    }

    [Fact]
    public void A_fencing_token_never_falls()
    {
        var fenced = Entity with { Fences = Fences("lock", 2) };

        Assert.Null(Check(fenced, fenced with { Fences = Fences("lock", 3) }));
        Assert.Equal("a fencing token falls", Check(fenced, fenced with { Fences = Fences("lock", 1) }));
    }

    [Fact]
    public void Fencing_tokens_are_forgotten_only_with_a_due_row_that_has_no_entity()
    {
        const string Forgotten = "fencing tokens are forgotten early";
        var fenced = Entity with { Fences = Fences("lock", 2) };
        var deleted = new EntityState { Fences = fenced.Fences, DueAt = T0 };

        Assert.Null(Check(deleted, null));
        Assert.Equal(Forgotten, Check(deleted with { DueAt = T0.AddDays(1) }, null));
        Assert.Equal(Forgotten, Check(fenced, null));
        Assert.Equal(Forgotten, Check(fenced, Entity));
        Assert.Equal(Forgotten, Check(fenced, fenced with { Fences = Fences("other", 2) }));
    }

    [Fact]
    public void A_pending_send_keeps_its_request_and_its_place()
    {
        const string Changed = "a pending send is changed or overtaken";
        var sends = Sender.Sends!;

        Assert.Null(Check(Sender, Sender with { Sends = sends.SetItem(1, Send("b") with { TriedSince = T0.AddDays(1) }).Add(Send("d")) }));
        Assert.Equal(Changed, Check(Sender, Sender with { Sends = sends.SetItem(2, Send("c") with { DueAt = T0.AddDays(1) }) }));
        Assert.Equal(Changed, Check(Sender, Sender with { Sends = sends.SetItem(0, Send("a") with { Body = "1" }) }));
        Assert.Equal(Changed, Check(Sender, Sender with { Sends = sends.Reverse() }));
        Assert.Equal(Changed, Check(Sender, Sender with { Sends = sends.Insert(0, Send("d")) }));
    }

    [Fact]
    public void Sends_end_one_at_a_time_and_never_by_a_command()
    {
        var delivered = Sender with { Sends = Sender.Sends!.RemoveAt(1) };

        Assert.Null(Check(Sender, delivered));
        Assert.Equal("a command drops a pending send", Check(Sender, delivered with { Version = RowVersion + 1 }));
        Assert.Equal("several sends end at once", Check(Sender, Sender with { Sends = null }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_purge_may_remove_all_sends(bool isFenced)
    {
        var sender = isFenced ? Sender with { Fences = Fences("lock", 2) } : Sender;
        var purge = ClearingMachine.Clear(new RecordImage<EntityState>(sender, RowVersion), Now);

        Assert.Null(Check(sender, purge.Next));
    }

    [Fact]
    public void A_row_is_due_no_later_than_its_work()
    {
        const string Late = "a row is due later than its timer, send or expiry";
        var timer = new StoredTimer { Name = "t", Command = "ring", Body = "{}", DueAt = T0 };

        Assert.Null(Check(Entity, Entity with { ExpiresAt = T0.AddDays(1), DueAt = T0 }));
        Assert.Equal(Late, Check(Entity, Entity with { ExpiresAt = T0 }));
        Assert.Equal(Late, Check(Entity, Entity with { Timers = [timer], DueAt = T0.AddDays(1) }));
        Assert.Equal(Late, Check(Sender, Sender with { DueAt = T0.AddDays(1) }));
    }

    [Fact]
    public void A_row_that_was_stored_with_any_version_and_due_time_still_gets_a_receipt()
    {
        var stored = Sender with { Version = RowVersion + 100, ExpiresAt = T0, DueAt = null };

        Assert.Null(Check(stored, stored));
    }

    private static string? Check(EntityState? before, EntityState? after)
    {
        var image = new RecordImage<EntityState>(before, RowVersion);
        return EntityState.Type.FindBreach(new Transition<EntityState>(image, image.After(after), Now));
    }

    private static ImmutableSortedDictionary<string, long> Fences(string name, long token)
        => ImmutableSortedDictionary<string, long>.Empty.Add(name, token);

    private static StoredSend Send(string name) => new()
    {
        Name = name,
        Kind = "entity/counter",
        Key = "c",
        Command = "add",
        Body = "{}",
        Chain = default,
        DueAt = T0,
        TriedSince = T0,
    };
}
