using System.Text.Json;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Tests.Records;

namespace Actors.Tests.Timers;

public sealed class TimerMachineTests
{
    private static readonly DateTimeOffset T0 = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly EntityType Type = EntityTypeReader.Read(typeof(Alarm), new EntityOptions(), [])!;

    [Fact]
    public void Each_timer_that_is_not_cancelled_fires_once_in_order_and_the_row_is_never_due_too_late()
    {
        var random = new Random(1);
        for (var sample = 0; sample < 300; sample++)
        {
            Check([.. Enumerable.Range(0, 50).Select(_ => (random.Next(3), random.Next(4), random.Next(-1, 20)))]);
        }

        static void Check(List<(int Kind, int Name, int Seconds)> steps)
        {
            var row = new Row();
            var (pending, expected) = (new List<(string Name, string Note, DateTimeOffset At)>(), new List<string>());
            foreach (var (index, (kind, number, seconds)) in steps.Index())
            {
                var name = $"t{number}";
                if (kind < 2) pending.RemoveAll(timer => timer.Name == name);
                if (kind == 0) pending.Add((name, $"{index}", row.Now.AddSeconds(Math.Max(0, seconds))));
                if (kind == 0) row.Execute(new SetAlarm(name, seconds, new Ring($"{index}")));
                if (kind == 1) row.Execute(new StopAlarm(name));
                if (kind < 2) continue;

                row.Pass(Math.Max(0, seconds));
                expected.AddRange(pending.Where(timer => timer.At <= row.Now).OrderBy(timer => timer.At).Select(timer => timer.Note));
                pending.RemoveAll(timer => timer.At <= row.Now);
                Assert.Equal(expected, row.Rung);
            }
        }
    }

    [Fact]
    public void A_timer_that_was_due_before_the_expiry_fires_after_downtime_and_a_later_one_does_not()
    {
        var row = new Row();
        row.Execute(new SetAlarm("early", 10, new Ring("early")));
        row.Execute(new SetAlarm("late", 30, new Ring("late")));
        row.Execute(new SetLife(20));

        row.Pass(100);
        Assert.Equal(["early"], row.Rung);

        row.Pass(0);
        Assert.Null(row.Image.State);
        Assert.Equal(["expired"], row.Events);
    }

    [Theory]
    [InlineData("next", 7, "first next")]
    [InlineData("next", 5, "first next")]
    [InlineData("first", 7, "first next")]
    [InlineData("first", 6, "first")]
    [InlineData("next", 11, "first")]
    public void A_late_timer_sets_one_for_a_fixed_time_as_it_would_have_in_time(string name, int seconds, string rung)
    {
        var row = new Row();
        row.Execute(new SetAlarm("first", 6, new Ring("first", $"chain {name} {T0.AddSeconds(seconds):O}")));
        row.Execute(new SetLife(10));

        row.Pass(100);
        if (row.Image.State!.IsLive(row.Now)) row.Pass(0);
        Assert.Equal(rung.Split(' '), row.Rung);

        row.Pass(0);
        Assert.Equal(["expired"], row.Events);
    }

    [Fact]
    public void A_command_that_arrives_before_the_sweep_does_not_drop_a_timer_with_an_expired_entity()
    {
        var row = new Row();
        row.Execute(new SetAlarm("early", 10, new Ring("early")));
        row.Execute(new SetLife(20));
        row.Now = T0.AddSeconds(100);

        row.Execute(new Ring("command"));
        row.Pass(0);

        Assert.Equal(["command", "early"], row.Rung);
    }

    [Fact]
    public void Timers_fire_while_a_failed_one_keeps_the_entity_from_expiring()
    {
        var row = new Row();
        row.Execute(new SetAlarm("failing", 10, new Ring("failing", "throw")));
        row.Execute(new SetLife(20));
        row.Pass(100);
        row.Execute(new SetAlarm("new", 1, new Ring("new")));

        row.Pass(1);

        Assert.Equal(["new"], row.Rung);
    }

    [Fact]
    public void The_failure_of_a_timer_with_a_secret_has_no_message_that_could_quote_it()
    {
        var row = new Row();
        row.Execute(new SetAlarm("a", 1, new Ring("a", "throw", Pin: "4711")));

        row.Pass(1);

        Assert.StartsWith("InvalidOperationException was thrown.", row.Image.State!.Timers![0].Failure!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_removed_time_to_live_stays_removed_and_overrides_that_of_the_type(bool sliding)
    {
        var row = new Row { Lifetime = new EntityLifetime(TimeSpan.FromSeconds(5), sliding) };
        row.Execute(new SetLife(10));
        row.Execute(new SetLife(null));
        row.Execute(new Ring("kept"));

        row.Pass(1000);
        Assert.Equal(["kept"], row.Rung);
        Assert.Null(row.DueAt);

        row.Execute(new SetLife(1));
        row.Pass(1);
        Assert.Null(row.Image.State);
    }

    [Theory]
    [InlineData("refuse", "timer-refused")]
    [InlineData("reply", null)]
    public void A_timer_whose_command_changes_nothing_is_over_and_keeps_the_version(string does, string? type)
    {
        var row = new Row();
        row.Execute(new SetAlarm("a", 1, new Ring("a", does)));
        var version = row.Image.State!.Version;

        row.Pass(1);

        Assert.Equal((null, version, null), (row.Image.State!.Timers, row.Image.State.Version, row.DueAt));
        Assert.Equal(type, row.Events.SingleOrDefault());
    }

    [Fact]
    public void A_timer_that_removes_its_entity_ends_the_other_timers()
    {
        var row = new Row();
        row.Execute(new SetAlarm("a", 1, new Ring("a", "remove")));
        row.Execute(new SetAlarm("b", 1, new Ring("b")));

        row.Pass(1);

        Assert.Null(row.Image.State);
    }

    [Fact]
    public void A_failing_timer_backs_off_tells_once_and_does_not_block_the_others()
    {
        var row = new Row();
        row.Execute(new SetAlarm("a", 1, new Ring("a", "throw")));
        row.Execute(new SetAlarm("b", 1, new Ring("b")));
        var delays = new List<double>();
        for (var attempt = 0; attempt < 12; attempt++)
        {
            row.Pass(1000);
            delays.Add((row.DueAt!.Value - row.Now).TotalSeconds);
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600], delays);
        Assert.Equal(["b"], row.Rung);
        Assert.Equal(["timer-failed"], row.Events);
    }

    [Theory]
    [InlineData("a/b", 1, ActorsErrorCode.InvalidKey)]
    [InlineData("", 1, ActorsErrorCode.InvalidKey)]
    [InlineData("a", -0.001, ActorsErrorCode.InvalidRequest)]
    [InlineData("a", 9e11, ActorsErrorCode.InvalidRequest)]
    public void A_timer_with_an_invalid_name_or_time_refuses_the_command(string name, double seconds, ActorsErrorCode code)
    {
        var row = new Row();
        var reply = row.Execute(new SetAlarm(name, seconds, new Ring("a")));
        Assert.Equal((code, null), (Assert.IsType<CommandReply.Refused>(reply).Refusal.Code, row.Image.State));
    }

    [Fact]
    public void One_timer_too_many_is_refused_but_one_can_be_replaced()
    {
        var row = new Row();
        row.Execute(new SetAlarms(1000));

        var refused = Assert.IsType<CommandReply.Refused>(row.Execute(new SetAlarm("more", 1, new Ring("more"))));

        Assert.Equal(ActorsErrorCode.TooManyTimers, refused.Refusal.Code);
        Assert.Equal("1000", Assert.IsType<CommandReply.Done>(row.Execute(new SetAlarm("t7", 1, new Ring("t7")))).Body);
    }

    [Theory]
    [InlineData("unchanged", "Return Update(State, ...)")]
    [InlineData("removed", "Timers end with their entity")]
    [InlineData("foreign", "does not handle")]
    public void A_timer_that_could_never_fire_fails_its_handler(string how, string hint)
    {
        var exception = Assert.Throws<InvalidOperationException>(() => new Row().Execute(new Misuse(how)));
        Assert.Contains(hint, exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_row_with_timers_has_a_format_that_the_last_release_cannot_read()
    {
        var row = new Row();
        row.Execute(new SetAlarm("a", 1, new Ring("a")));
        Assert.Throws<JsonException>(() => StateJson.Read<EntityState>(EntityState.Type.Write(row.Image.State!)));

        row.Pass(1);
        Assert.Equal(row.Image.State!.Version, StateJson.Read<EntityState>(EntityState.Type.Write(row.Image.State!)).Version);
    }

    [Fact]
    public void A_new_entity_is_not_updated_before_it_is_created()
    {
        var command = Type.Read("set-life", ActorsJson.WriteRequest(new SetLife(20)), out _)!;
        var request = new EntityRequest { Id = "a", Command = command, Lifetime = default };
        var slowRead = new Moment(TimeSpan.Zero, T0) { Lag = TimeSpan.FromMilliseconds(3) };

        var state = EntityMachine.Execute(new(null, 0), request, slowRead).Next!;

        Assert.Equal(state.CreatedAt, state.UpdatedAt);
    }

    /// <summary>A row with the due time that the store would have. Each write goes through its stored text.</summary>
    private sealed class Row
    {
        internal RecordImage<EntityState> Image { get; private set; } = new(null, 0);

        internal DateTimeOffset Now { get; set; } = T0;

        internal DateTimeOffset? DueAt { get; private set; }

        internal EntityLifetime Lifetime { get; init; }

        internal List<string> Events { get; } = [];

        internal IEnumerable<string> Rung => Image.State?.State?.As<AlarmState>().Rung ?? [];

        private Moment Moment => new(Now - T0, Now);

        internal CommandReply Execute(object command)
        {
            var read = Type.Read(WireNames.Of(command.GetType()), ActorsJson.WriteRequest(command), out _)!;
            return Apply(EntityMachine.Execute(Image, new EntityRequest { Id = "a", Command = read, Lifetime = Lifetime }, Moment));
        }

        /// <summary>Lets time pass, and sweeps once.</summary>
        internal void Pass(int seconds)
        {
            Now = Now.AddSeconds(seconds);
            if (!(DueAt <= Now)) return;
            var due = TimerMachine.Due(Image.State, Now);
            foreach (var name in due) Apply(TimerMachine.Fire(Image, Type, "a", name, Moment));
            if (due.IsEmpty) Apply(EntityMachine.Wake(Image, Moment));
        }

        private TReply Apply<TReply>(Decision<EntityState, TReply> decision)
        {
            if (!decision.Writes) return decision.Reply;
            Image = Image.Apply(decision, Moment);
            if (Image.State is { } next) Image = Image with { State = Reload(next) };
            if (decision.Due.Changes) DueAt = Now + decision.Due.After;
            Events.AddRange(decision.Events.Select(one => one.Type));
            return decision.Reply;
        }

        private static EntityState Reload(EntityState state) => EntityState.Type.Reload(state);
    }
}
