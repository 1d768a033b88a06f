using Actors.Commands;
using Actors.Entities;
using Actors.Erasure;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Actors.Tests.Records;

namespace Actors.Tests.Sends;

public sealed class SendMachineTests
{
    private const string Addressee = "entity/post/a";

    private static readonly DateTimeOffset T0 = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly EntityType Type = EntityTypeReader.Read(typeof(Post), new EntityOptions(), [])!;
    private static readonly Refusal Closed = new(ActorsErrorCode.CommandRefused, "No.") { Reason = "closed" };
    private static readonly Refusal Unanswered = new(ActorsErrorCode.OutcomeUnknown, "No answer.");
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Fact]
    public void Only_its_delivery_or_an_operator_ends_a_send_and_the_oldest_one_to_each_target_keeps_the_row_due()
    {
        var random = new Random(1);
        for (var sample = 0; sample < 60; sample++)
        {
            var (row, pending, names) = (new Row("a"), new List<(string Name, string Key)>(), new HashSet<string>());
            for (var step = 0; step < 40; step++)
            {
                Step(row, pending, names);
                Assert.Equal(pending, row.Sends.Select(send => (send.Name, send.Key)));
                Assert.All(SendList.Heads(row.Image.State?.Sends), send => Assert.True(row.DueAt <= send.NextAt || row.DueAt <= row.Now));
                Assert.Equal(row.Sends.Any(send => send.Failure is not null), row.IsTagged);
            }
        }

        void Step(Row row, List<(string Name, string Key)> pending, HashSet<string> names)
        {
            var (kind, to) = (random.Next(7), $"t{random.Next(3)}");
            if (kind < 2)
            {
                row.Execute(new Dispatch(to, [new Letter("")], random.GetItems(["", "remove", "expire"], 1)[0]), fences: kind == 0);
                Assert.True(names.Add(row.Sends[^1].Name));
                pending.Add((row.Sends[^1].Name, to));
            }

            if (kind == 2) row.Pass(TimeSpan.FromSeconds(random.Next(90)));
            if (kind == 3) row.Execute(new Letter("", "ignore"), fences: true);
            if (kind == 4 && pending.Count > 0)
            {
                var cancelled = pending[random.Next(pending.Count)];
                row.Act(cancelled.Name, TimerVerb.Cancel);
                pending.Remove(cancelled);
            }

            if (kind < 5 || row.Due.FirstOrDefault(send => send.Key == to) is not { } due) return;
            Assert.Equal(pending.Find(send => send.Key == to).Name, due.Name);
            row.Record(due.Name, kind == 5 ? null : Closed);
            if (kind == 5) pending.Remove((due.Name, to));
        }
    }

    [Fact]
    public void A_send_that_waits_behind_a_failed_one_does_not_keep_the_row_due()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1"), new("2")]));

        row.Record(row.Sends[0].Name, Closed);

        Assert.Empty(row.Due);
        Assert.Equal(row.Now.AddSeconds(1), row.DueAt);
    }

    [Fact]
    public void The_row_of_a_removed_entity_ends_with_its_last_send()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1")], "remove"));
        Assert.Null(row.Image.State!.State);

        row.Record(row.Sends[0].Name, refusal: null);

        Assert.False(row.Image.Exists);
    }

    [Theory]
    [InlineData(1, 16, 1)]
    [InlineData(2, 511, 512)]
    [InlineData(3, 364, 729)]
    public void Two_entities_that_send_to_each_other_stop_with_a_code(int copies, int executed, int left)
    {
        Dictionary<string, Row> rows = new() { ["a"] = new("a", reloads: false), ["b"] = new("b", reloads: false) };
        rows["a"].Execute(new Bounce("b", copies));
        for (var i = 0; i < 2000 && rows.Values.FirstOrDefault(row => row.Due.Any()) is { } sender; i++)
        {
            var send = sender.Due.First();
            var reply = rows[send.Key].Execute(ActorsJson.Read<Bounce>(send.Body), send.Chain);
            sender.Record(send.Name, (reply as CommandReply.Refused)?.Refusal);
        }

        var sends = rows.Values.SelectMany(row => row.Sends).ToList();
        Assert.Equal(["send-loop"], sends.Select(send => send.Failure?.Code).OfType<string>());
        Assert.Equal((executed, left), (rows.Values.Sum(row => row.Image.State!.State!.As<PostState>().Bounces), sends.Count));
    }

    [Fact]
    public void A_send_without_an_answer_fails_only_if_that_lasts()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1")]));

        row.Record(row.Sends[0].Name, Unanswered);
        Assert.Null(Assert.Single(row.Due).Failure);
        row.Pass(TimeSpan.FromSeconds(30));
        row.Record(row.Sends[0].Name, Unanswered);

        Assert.Equal("outcome-unknown", row.Sends[0].Failure?.Code);
        Assert.Equal(["timer-failed"], row.Events);
    }

    [Fact]
    public void A_send_that_its_target_may_have_forgotten_waits_for_an_operator_and_the_next_one_does_not()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1"), new("2")]));
        var name = row.Sends[0].Name;
        row.Pass(Month - TimeSpan.FromDays(1));
        row.Record(name, Unanswered);
        row.Act(name, TimerVerb.Retry);
        Assert.Null(AgeFault());

        row.Pass(TimeSpan.FromDays(1));
        row.Record(name, AgeFault());
        Assert.Equal("send-too-old", row.Sends[0].Failure?.Code);

        row.Act(name, TimerVerb.Retry);
        Assert.Null(AgeFault());
        row.Record(name, refusal: null);
        Assert.Null(AgeFault());

        Refusal? AgeFault() => SendMachine.ValidateAge(row.Sends[0], Month, row.Now);
    }

    [Fact]
    public void A_paused_store_sends_nothing()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1")]));
        Assert.Empty(SendMachine.Due(row.Image.State, new Moment(TimeSpan.Zero, row.Now) { IsPaused = true }));
    }

    [Theory]
    [InlineData(null, 1, ActorsErrorCode.Overloaded)]
    [InlineData("small", 1, ActorsErrorCode.Overloaded)]
    [InlineData("large", 2, ActorsErrorCode.TooManyTimers)]
    [InlineData(null, SendList.CountMax + 1, ActorsErrorCode.TooManyTimers)]
    public void Too_many_sends_refuse_their_command_permanently_only_if_no_delivery_can_make_room(
        string? failedTarget, int added, ActorsErrorCode code)
    {
        var row = new Row("a", reloads: false);
        row.Execute(new Bounce("small", 1));
        row.Execute(new Bounce("large", SendList.CountMax - 1));
        if (failedTarget is not null) row.Record(row.Sends.First(send => send.Key == failedTarget).Name, Closed);

        var refused = Assert.IsType<CommandReply.Refused>(row.Execute(new Bounce("other", added)));

        Assert.Equal((code, SendList.CountMax), (refused.Refusal.Code, row.Sends.Count));
    }

    [Theory]
    [InlineData(499, 1, true, true)]
    [InlineData(500, 1, false, true)]
    [InlineData(750, 1, false, false)]
    [InlineData(1, 270_000, false, true)]
    [InlineData(2, 200_000, false, false)]
    public void A_backlog_holds_back_callers_and_then_other_entities_but_not_its_own_targets(
        int count, int length, bool takesCaller, bool takesOthers)
    {
        var one = new Dispatch("a", [new Letter("x")]);

        Assert.Equal(takesCaller ? null : ActorsErrorCode.Overloaded, CodeOf(sender: null));
        Assert.Equal(takesOthers ? null : ActorsErrorCode.Overloaded, CodeOf("entity/other/b"));
        Assert.Null(CodeOf(Addressee));

        ActorsErrorCode? CodeOf(string? sender)
        {
            var row = new Row("a", reloads: false);
            row.Execute(new Dispatch("a", [.. Enumerable.Repeat(new Letter(new string('x', length)), count)]));
            return (row.Execute(one, sender: sender) as CommandReply.Refused)?.Refusal.Code;
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_full_backlog_takes_one_more_send_for_a_command_from_its_own_target(int count, bool isTaken)
    {
        var row = new Row("a", reloads: false);
        row.Execute(new Dispatch("a", [.. Enumerable.Repeat(new Letter("x"), SendList.CountMax)]));

        var reply = row.Execute(new Dispatch("a", [.. Enumerable.Repeat(new Letter("x"), count)]), sender: Addressee);

        Assert.Equal(isTaken, reply is CommandReply.Done);
    }

    [Theory]
    [InlineData(520, 1)]
    [InlineData(1, 270_000)]
    public void A_large_command_does_not_wait_for_a_small_backlog(int count, int length)
    {
        var row = new Row("a", reloads: false);
        row.Execute(new Bounce("small", 5));

        var reply = row.Execute(new Dispatch("a", [.. Enumerable.Repeat(new Letter(new string('x', length)), count)]));

        Assert.IsType<CommandReply.Done>(reply);
    }

    [Fact]
    public void Earlier_releases_cannot_read_a_row_while_it_has_a_send()
    {
        var row = new Row("a");
        var third = EntityState.Type with { LatestFormat = 2 };
        row.Execute(new Dispatch("b", [new("1")]));
        Assert.StartsWith("""{"format":2,""", EntityState.Type.Write(row.Image.State!), StringComparison.Ordinal);
        Assert.Throws<RecordFaultException>(() => third.Reload(row.Image.State!));

        row.Record(row.Sends[0].Name, refusal: null);

        Assert.DoesNotContain("format", third.Write(row.Image.State!), StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_without_its_message_fits_into_the_room_that_is_kept_for_it()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1")]));
        var before = Size();

        row.Record(row.Sends[0].Name, Closed with { Reason = new string('x', 100), Detail = "" });

        Assert.InRange(Size(), 0, before);

        int Size() => EntityState.Type.Write(row.Image.State!).Length + EntityState.Type.ReservedBytes(row.Image.State!);
    }

    [Fact]
    public void A_purge_tells_of_the_sends_that_it_removes()
    {
        var row = new Row("a");
        row.Execute(new Dispatch("b", [new("1")]));

        var cleared = ClearingMachine.Clear(row.Image, new Moment(TimeSpan.Zero, row.Now));

        Assert.Null(cleared.Next?.Sends);
        Assert.Equal(new TimerActionData(row.Sends[0].Name, "letter", "purged"), Assert.Single(cleared.Events).Data);
    }

    private sealed class Row(string id, bool reloads = true) : ISendTargets
    {
        private long _token;

        internal RecordImage<EntityState> Image { get; private set; }

        internal DateTimeOffset Now { get; private set; } = T0;

        internal DateTimeOffset? DueAt { get; private set; }

        internal List<string> Events { get; } = [];

        internal IReadOnlyList<StoredSend> Sends => Image.State?.Sends ?? [];

        internal IEnumerable<StoredSend> Due => SendMachine.Due(Image.State, Moment);

        internal bool IsTagged => Image.State is { } state && EntityMachine.Facets(state).Tags.Contains(TimerMachine.FailedTag);

        private Moment Moment => new(Now - T0, Now);

        public (string Kind, string Command) AddressOf(HandlerSend send) => ("entity/post", WireNames.Of(send.Message.GetType()));

        public Refusal? Check(StoredSend send) => null;

        public TimeSpan MemoryOf(StoredSend send) => throw new NotSupportedException();

        public Task<Refusal?> SendAsync(RecordKey sender, StoredSend send, CancellationToken cancellationToken)
            => throw new NotSupportedException();

        internal CommandReply Execute(object command, CausalChain chain = default, bool fences = false, string? sender = null)
        {
            var request = new EntityRequest
            {
                Id = id,
                Command = Type.Read(WireNames.Of(command.GetType()), ActorsJson.WriteRequest(command), out _)!,
                Lifetime = default,
                Fence = fences ? new Fence("f", ++_token) : null,
                Chain = chain,
                Sender = chain.Hops > 0 ? "entity/other/b" : sender,
                Targets = this,
            };
            return Apply(EntityMachine.Execute(Image, request, Moment));
        }

        internal void Record(string name, Refusal? refusal) => Apply(SendMachine.Record(Image, name, refusal, Moment));

        internal void Act(string name, TimerVerb verb)
            => Assert.IsType<CommandReply.Done>(Apply(TimerMachine.Act(Image, new ActOnTimer(name, verb), Moment)));

        /// <summary>Lets time pass, and sweeps once.</summary>
        internal void Pass(TimeSpan time)
        {
            Now += time;
            if (DueAt <= Now) Apply(EntityMachine.Wake(Image, Moment));
        }

        private TReply Apply<TReply>(Decision<EntityState, TReply> decision)
        {
            if (!decision.Writes) return decision.Reply;
            Image = Image.Apply(decision, Moment);
            if (reloads && Image.State is { } next) Image = Image with { State = EntityState.Type.Reload(next) };
            if (decision.Due.Changes) DueAt = Now + decision.Due.After;
            Events.AddRange(decision.Events.Select(one => one.Type));
            return decision.Reply;
        }
    }
}
