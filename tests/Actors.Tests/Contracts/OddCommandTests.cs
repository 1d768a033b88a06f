using System.Text.Json.Serialization;
using Actors.Commands;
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
    internal sealed class Purse : Entity<PurseState>, IHandle<Split, long>, IHandle<Tip, long>, IHandle<Label, long>, IHandle<Legacy, long>
    {
        public HandlerResult<long> Handle(Split command) => Add(command.Each);

        public HandlerResult<long> Handle(Tip command) => Add(command.Sum());

        public HandlerResult<long> Handle(Label command) => Add(0);

        public HandlerResult<long> Handle(Legacy command) => Add(0);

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

#nullable disable
    internal sealed record Legacy(string Text) : ICommand<Purse, long>;
#nullable restore

    [WasNamed("paid")]
    internal sealed record Filled;
}

public sealed class OddCommandTests(OddCommandHost node) : IClassFixture<OddCommandHost>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("split", """{"cents":10,"parts":2}""", """{"cents":20,"parts":2}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":5,"extra":50}""")]
    [InlineData("tip", """{"cents":5}""", """{"cents":5,"bonus":50}""")]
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
        var target = new ScheduleTarget { EntityType = "purse", EntityId = "a", Command = "label", Body = """{"text":"!"}""" };
        var put = node.Host.Client.Schedules.PutAsync("shout", new Schedule(target) { Cron = "@yearly" }, Cancel);
        Assert.Equal(ActorsErrorCode.HandlerFailed, (await Assert.ThrowsAsync<ActorsException>(() => put)).Code);
    }

    [Fact]
    public void A_rename_is_known_before_its_first_event_however_that_is_chosen()
    {
        var renames = node.Host.Services.GetRequiredService<IRenamedEvents>().FindRenames();
        Assert.Equal([new EventRename("entity/purse", "filled", "paid")], renames);
    }

    private Task<Executed> SendAsync(string id, string command, string json, string requestId)
        => node.Host.Client.Entities.ExecuteAsync("purse", id, command, json, new ExecuteOptions { RequestId = requestId }, Cancel);
}
