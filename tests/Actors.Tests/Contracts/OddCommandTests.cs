using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities;
using Actors.Feed;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Contracts;

/// <summary>A node with commands that have code of their own, or members that are not as they seem.</summary>
public sealed class OddCommandHost : SharedHost
{
    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => actors.AddEntity<Purse>());

    [Entity("purse")]
    internal sealed class Purse : Entity<PurseState>, IHandle<Split, long>, IHandle<Tip, long>, IHandle<Label, long>, IHandle<Legacy, long>,
        IHandle<Cap, long>, IHandle<Loose, long>, IHandle<Pay, long>, IHandle<Shut, long>, IHandle<Buy, long>,
        IHandle<Enrol, long>, IHandle<Sort, long>, IHandle<Show, long>
    {
        public HandlerResult<long> Handle(Split command) => Add(command.Each);

        public HandlerResult<long> Handle(Tip command) => Add(command.Sum());

        public HandlerResult<long> Handle(Label command) => Add(0);

        public HandlerResult<long> Handle(Legacy command) => Add(0);

        public HandlerResult<long> Handle(Cap command) => Add(command.Sum());

        public HandlerResult<long> Handle(Loose command) => Add(command.Cents);

        public HandlerResult<long> Handle(Pay command) => Add(command.Amount);

        public HandlerResult<long> Handle(Shut command) => Add(command.Cents);

        public HandlerResult<long> Handle(Buy command) => Add(command.Lines.Sum(line => line.Count));

        public HandlerResult<long> Handle(Enrol command) => Add(command.Logins.Count);

        public HandlerResult<long> Handle(Sort command) => Add(5);

        public HandlerResult<long> Handle(Show command) => Add(0);

        private HandlerResult<long> Add(long cents)
        {
            object happened = cents > 0 ? new Filled() : "nothing";
            return Update(new PurseState { Cents = State.Cents + cents }, State.Cents + cents).Emit(happened);
        }
    }

    internal sealed record PurseState
    {
        public long Cents { get; init; }
    }

    internal sealed record Split : ICommand<Purse, long>
    {
        public long Cents { get; init; }

        public int Parts { get; init; }

        public long Each => Cents / Parts;
    }

    internal sealed record Tip(long Cents) : ICommand<Purse, long>
    {
        public long Extra { private get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
        public long Bonus { get; init; }

        internal long Sum() => Cents + Extra + Bonus;
    }

    internal sealed record Label([property: JsonRequired] string? Text) : ICommand<Purse, long>
    {
        public int Length { get; init; } = Text == "!" ? throw new ArgumentException("No shouting.") : 0;
    }

    internal sealed record Cap : ICommand<Purse, long>
    {
        public long? Limit { private get; init; } = 5;

        internal long Sum() => Limit ?? 1000;
    }

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    internal sealed record Loose(long Cents, string Note = "") : ICommand<Purse, long>;

    internal sealed record Pay([WasNamed("cents")] long Amount, DateTimeOffset At, Guid Order) : ICommand<Purse, long>;

    internal sealed record Shut(long Cents, int Parts, [Secret] string Pin) : ICommand<Purse, long>
    {
        public long Each => Parts < 0 ? throw new NotSupportedException() : Cents / Parts;

        [Secret]
        public string Code { private get; init; } = "";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Fee { get; init; } = 5;

        [JsonConverter(typeof(Delegating<Tip>))]
        public Tip Tip { get; init; } = new(0);
    }

    internal sealed record Enrol : ICommand<Purse, long>
    {
        public HashSet<string> Tags { get; init; } = [];

        [JsonConverter(typeof(Delegating<List<Login>>))]
        public List<Login> Logins { get; init; } = [];

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; init; }

        public Tip? Tip { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Fee { get; init; } = 5;
    }

    internal sealed record Login([Secret] string Password);

    internal sealed record Stamp([property: JsonConverter(typeof(Delegating<Login>))] Login Login)
    {
        public Guid Nonce { get; } = Guid.NewGuid();

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Fee { get; init; } = 5;
    }

    internal sealed record Show(Badge Badge, Tip? Tip) : ICommand<Purse, long>;

    [JsonConverter(typeof(BadgeConverter))]
    internal sealed record Badge(Login Login);

    internal sealed record Sort(Dictionary<Coins, int>? Counts, Coins Kinds = Coins.Gold) : ICommand<Purse, long>;

    [Flags]
    internal enum Coins
    {
        Gold = 1,

        [WasNamed("OldPenny")]
        Copper = 2,
    }

    private sealed class BadgeConverter : JsonConverter<Badge>
    {
        public override Badge Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => reader.TokenType == JsonTokenType.String
                ? new(new Login(reader.GetString()!))
                : new(JsonSerializer.Deserialize<Login>(ref reader, options)!);

        public override void Write(Utf8JsonWriter writer, Badge value, JsonSerializerOptions options)
            => JsonSerializer.Serialize(writer, value.Login, options);
    }

    private sealed class Delegating<T> : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => JsonSerializer.Deserialize<T>(ref reader, options)!;

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
            => JsonSerializer.Serialize(writer, value, options);
    }

    internal sealed record Buy([WasNamed("items")] ImmutableHashSet<Line> Lines) : ICommand<Purse, long>;

    internal sealed record Line(int Sku, int Count = 1);

#nullable disable
    internal sealed record Legacy(string Text) : ICommand<Purse, long>;
#nullable restore

    [WasNamed("paid")]
    internal sealed record Filled;

    internal sealed class Door : Entity<PurseState>, IHandle<Turn, long>
    {
        public HandlerResult<long> Handle(Turn command) => Update(State, 0L).Emit(command.Opens ? Unlocked.Instance : Locked.Instance);
    }

    internal sealed record Turn(bool Opens) : ICommand<Door, long>;

    internal sealed record Unlocked
    {
        internal static readonly Unlocked Instance = new();
    }

    internal sealed record Locked
    {
        internal static Locked Instance { get; } = new();
    }
}

public sealed class OddCommandTests(OddCommandHost node) : IClassFixture<OddCommandHost>
{
    [Theory]
    [InlineData("split", """{"cents":10,"parts":2}""", """{"cents":20,"parts":2}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":5,"extra":50}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":5,"bonus":50}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":5,"cents":6}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":"\ud800"}""")]
    [InlineData("sort", "{}", """{"counts":{"copper":1,"old-penny":2}}""")]
    [InlineData("cap", "{}", """{"limit":null}""")]
    [InlineData("split", """{"cents":10,"parts":2}""", """{"cents":10,"parts":0}""")]
    public async Task Another_request_with_the_same_id_is_refused_and_leaves_nothing(string command, string first, string second)
    {
        var id = $"{Guid.NewGuid()}";
        await SendAsync(id, command, first, "once");
        var reused = await Assert.ThrowsAsync<EntityRefusedException>(() => SendAsync(id, command, second, "once"));

        Assert.Equal(ActorsErrorCode.RequestIdReused, reused.Code);
        Assert.Equal("6", (await SendAsync(id, "tip", """{"cents":1}""", "next")).Body);
    }

    [Theory]
    [InlineData("label")]
    [InlineData("legacy")]
    public async Task A_member_can_be_missing_only_if_its_declaration_says_so(string command)
    {
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => SendAsync("missing", command, "{}", command));
        Assert.Contains("lacks 'text'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_schedule_whose_command_cannot_be_constructed_is_refused()
    {
        var refused = await Assert.ThrowsAsync<ActorsException>(() => ScheduleAsync("label", """{"text":"!"}"""));
        Assert.Equal(ActorsErrorCode.HandlerFailed, refused.Code);
        Assert.DoesNotContain("log", refused.Message, StringComparison.Ordinal);
    }

    // Otherwise it would stop the list of all subscriptions, and so their deliveries.
    [Fact]
    public void A_stored_command_that_this_build_cannot_construct_can_still_be_shown()
    {
        const string body = """{"text":"!"}""";
        Assert.Equal(body, node.Host.Services.GetRequiredService<ICommandTargets>().MarkSecrets("purse", "label", body));
    }

    [Theory]
    [InlineData("""{"cents":1,"parts":0,"pin":"1234"}""")]
    [InlineData("""{"cents":1,"parts":1,"pin":"1234","code":"1234"}""")]
    [InlineData("""{"cents":1,"parts":-1,"pin":"1234"}""")]
    [InlineData("""{"cents":1,"parts":1,"pin":"1234","fee":0}""")]
    [InlineData("""{"cents":1,"parts":1,"pin":"1234","tip":{"cents":1,"extra":2}}""")]
    [InlineData("""{"cents":1,"parts":1,"pin":"1234","tip":{"cents":1,"bonus":2}}""")]
    public void Secrets_are_marked_and_nothing_is_lost_if_the_command_cannot_be_written(string body)
    {
        var targets = node.Host.Services.GetRequiredService<ICommandTargets>();
        var marked = targets.MarkSecrets("purse", "shut", body);

        Assert.Equal(body.Replace("1234", "***", StringComparison.Ordinal), SecretJson.Hide(marked));
        Assert.Equal(body, SecretJson.Reveal(marked));
        Assert.Equal(marked, targets.MarkSecrets("purse", "shut", marked));
    }

    // Otherwise a schedule that 0.3.0 stored would count as changed when it is put again.
    [Fact]
    public void A_command_with_secrets_is_stored_as_its_type_writes_it_if_that_loses_no_member()
    {
        var marked = node.Host.Services.GetRequiredService<ICommandTargets>()
            .MarkSecrets("purse", "enrol", """{"tags":["a","a"],"logins":[{"password":"1234"}],"note":null}""");

        var (values, unused) = RequestJson.Split(marked);
        Assert.Equal("""{"tags":["a"],"logins":[{"password":"***"}],"tip":null,"fee":5}""", SecretJson.Hide(values));
        Assert.Contains("fee", unused!);
    }

    [Fact]
    public async Task The_items_of_a_set_are_not_mistaken_for_one_another()
    {
        // In one of the two orders, the set swaps them.
        foreach (var (one, other) in new[] { (1, 2), (2, 1) })
        {
            await SendAsync($"set-{one}", "buy", $$"""{"lines":[{"sku":{{one}},"count":5},{"sku":{{other}},"count":5}]}""", "once");
            var fewer = SendAsync($"set-{one}", "buy", $$"""{"lines":[{"sku":{{one}} },{"sku":{{other}},"count":5}]}""", "once");
            Assert.Equal(ActorsErrorCode.RequestIdReused, (await Assert.ThrowsAsync<EntityRefusedException>(() => fewer)).Code);
        }
    }

    [Fact]
    public async Task A_rename_is_recognized_in_a_text_that_the_command_would_write_differently()
    {
        await SendAsync("twice", "buy", """{"items":[{"sku":1},{"sku":1}]}""", "once");
        Assert.True((await SendAsync("twice", "buy", """{"lines":[{"sku":1},{"sku":1}]}""", "once")).Replayed);
    }

    [Theory]
    [InlineData("""{"counts":{"gold":1,"old-penny":2}}""", """{"counts":{"gold":1,"copper":2}}""")]
    [InlineData("""{"kinds":"gold, old-penny"}""", """{"kinds":"gold, copper"}""")]
    public async Task A_renamed_enum_value_is_recognized_as_a_key_and_among_flags(string former, string current)
    {
        var id = $"{Guid.NewGuid()}";
        await SendAsync(id, "sort", former, "once");
        Assert.True((await SendAsync(id, "sort", current, "once")).Replayed);
    }

    [Fact]
    public async Task A_schedule_runs_every_body_that_a_caller_could_send()
    {
        await ScheduleAsync("loose", """{"cents":7,"source":"x"}""");
        var ran = await node.Host.Client.Schedules.ActAsync("loose", new ActOnSchedule(ScheduleVerb.Run), Cancel);
        Assert.Equal(ScheduleRunStatus.Done, Assert.Single(ran.Runs).Status);
    }

    [Fact]
    public async Task A_rename_is_recognized_however_the_other_values_are_spelled()
    {
        const string rest = """ "at":"2026-01-01T00:00:00Z","order":"AAAAAAAA-0000-0000-0000-000000000000"} """;
        var (former, current) = ("""{"cents":5,""" + rest, """{"amount":5,""" + rest);
        await SendAsync("spelled", "pay", former, "once");
        Assert.True((await SendAsync("spelled", "pay", current, "once")).Replayed);

        var targets = node.Host.Services.GetRequiredService<ICommandTargets>();
        Assert.NotNull(targets.Normalize("purse", "pay", former));
        Assert.Equal(targets.Normalize("purse", "pay", former), targets.Normalize("purse", "pay", current));
    }

    [Fact]
    public void Both_events_of_a_conditional_expression_are_found() => Assert.Superset(
        new HashSet<Type> { typeof(OddCommandHost.Unlocked), typeof(OddCommandHost.Locked) },
        new EmittedEvents(typeof(OddCommandHost.Door)).Records.ToHashSet());

    [Fact]
    public void A_rename_is_known_before_its_first_event_however_that_is_chosen()
    {
        var renames = node.Host.Services.GetRequiredService<IRenamedEvents>().FindRenames();
        Assert.Equal([new EventRename("entity/purse", "filled", "paid")], renames);
    }

    [Fact]
    public void The_former_names_of_one_event_select_each_other()
    {
        var renames = new EventRenames([new("entity/purse", "settled", "paid"), new("entity/purse", "settled", "filled")]);
        Assert.Equal(["filled", "settled"], renames.OtherNamesOf("entity/purse", "paid")!);
    }

    [Fact]
    public void A_secret_behind_a_converter_is_marked_although_each_writing_differs()
    {
        var marked = SecretMarks.Add("""{"login":{"password":"sesame"}}""", typeof(OddCommandHost.Stamp));
        Assert.DoesNotContain("sesame", SecretJson.Hide(marked), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(OddCommandHost.Stamp), """{"login":{"password":"1234"},"fee":0}""")]
    [InlineData(typeof(OddCommandHost.Enrol), """{"logins":[{"password":"1234"}],"fee":0}""")]
    [InlineData(typeof(OddCommandHost.Enrol), """{"logins":[{"password":"1234"}],"tip":{"cents":1,"extra":2}}""")]
    public void A_secret_behind_a_converter_is_marked_also_if_writing_would_lose_a_member(Type type, string body)
    {
        var marked = SecretMarks.Add(body, type);

        Assert.Equal(body, SecretJson.Reveal(marked));
        Assert.Equal(body.Replace("1234", "***", StringComparison.Ordinal), SecretJson.Hide(marked));
        Assert.Equal(marked, SecretMarks.Add(marked, type));
    }

    [Fact]
    public void A_secret_is_marked_if_its_converter_reads_a_short_form()
    {
        var marked = SecretMarks.Add("""{"badge":"1234","tip":{"cents":1,"extra":2}}""", typeof(OddCommandHost.Show));
        Assert.Equal("""{"badge":{"password":"***"},"tip":{"cents":1,"extra":2}}""", SecretJson.Hide(marked));
    }

    [Fact]
    public void A_handler_can_get_a_secret_from_behind_a_converter()
    {
        var purse = node.Host.Services.GetRequiredService<EntityRegistry>().Find("purse")!;
        Assert.Equal((true, true, false), (purse.HasSecrets("enrol"), purse.HasSecrets("show"), purse.HasSecrets("tip")));
    }

    private Task ScheduleAsync(string command, string body)
    {
        var target = new ScheduleTarget { EntityType = "purse", EntityId = "a", Command = command, Body = body };
        return node.Host.Client.Schedules.PutAsync(command, new Schedule(target) { Cron = "@yearly" }, Cancel);
    }

    private Task<Executed> SendAsync(string id, string command, string json, string requestId)
        => node.Host.Client.Entities.ExecuteAsync("purse", id, command, json, new ExecuteOptions { RequestId = requestId }, Cancel);
}
