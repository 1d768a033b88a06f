using System.ComponentModel.Design;
using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Actors.Records;
using Actors.Testing;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Entities;

/// <summary>An entity type chooses how long its receipts are kept, and no repeat by Actors itself outlasts them.</summary>
public sealed class ReceiptRetentionTests
{
    private static readonly ExecuteOptions Same = new() { RequestId = "reading-1" };

    [Fact]
    public async Task A_type_forgets_its_receipts_after_its_own_time_but_those_of_durable_senders_and_other_types_stay()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Charger>());
        var (entities, sentAt) = (host.Client.Entities, DateTimeOffset.UnixEpoch);
        CommandCall[] durable =
        [
            DurableCommand.ForEntityStep("read", "{}", "step-1", undoes: null, retriedCodes: []),
            DurableCommand.ForSend("read", "{}", Guid.Empty, "1", sentAt),
            DurableCommand.ForOutbox("read", "{}", Guid.Empty, sentAt) with { SentAt = null },
            DurableCommand.ForRun("read", "{}", "run-1"),
            DurableCommand.ForEvent(["read"], "{}", "billing", Guid.Empty, TimeSpan.FromDays(31), isStored: false),
        ];
        Assert.All(await RepeatAsync(), Assert.False);

        await host.AdvanceAsync(TimeSpan.FromMinutes(59));
        Assert.All(await RepeatAsync(), Assert.True);

        await host.AdvanceAsync(TimeSpan.FromMinutes(2));
        var replayed = await RepeatAsync();
        Assert.False(replayed[0]);
        Assert.All(replayed[1..], Assert.True);

        async Task<List<bool>> RepeatAsync()
        {
            List<bool> found =
            [
                (await entities.ExecuteAsync("charger", "a", "read", "{}", Same, Cancel)).Replayed,
                (await entities.ExecuteAsync("counter", "a", "add", """{"amount":1}""", Same, Cancel)).Replayed,
            ];
            var grain = host.Grains.GetRecordGrain<IEntityGrain>(EntityAttribute.KindOf("charger"), "a");
            foreach (var call in durable) found.Add(Assert.IsType<CommandReply.Done>(await grain.ExecuteAsync(call, Cancel)).Replayed);
            return found;
        }
    }

    [Theory]
    [InlineData(typeof(Brief))]
    [InlineData(typeof(Endless))]
    public void A_retention_out_of_range_is_refused_at_the_start(Type entity)
    {
        List<string> wrong = [];

        Assert.Null(EntityTypeReader.Read(entity, new EntityOptions(), wrong));

        Assert.Contains(wrong, fault => fault.Contains("Use 1800 to 31536000", StringComparison.Ordinal));
    }

    [Fact]
    public void No_call_timeout_lets_a_client_repeat_for_as_long_as_the_shortest_retention_of_a_type()
    {
        var tooLong = new ActorsClientOptions { CallTimeout = EntityRules.TypeRetentionMin / 5 };

        Assert.True(tooLong.RepeatTime < EntityRules.TypeRetentionMin);
        Assert.True(new ActorsClientOptionsValidator().Validate(name: null, tooLong).Failed);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(15, true)]
    [InlineData(120, false)]
    public void The_setting_must_outlast_the_repeats_of_the_client(int? callSeconds, bool isValid)
    {
        var client = new ActorsClientOptions();
        if (callSeconds is { } seconds) client.CallTimeout = TimeSpan.FromSeconds(seconds);
        var options = new EntityOptions { RequestRetention = TimeSpan.FromMinutes(1) };
        var validator = new EntityOptionsValidator([], Options.Create(client), new SettingsWarnings(new ServiceContainer()));

        var result = validator.Validate(name: null, options);

        Assert.Equal(isValid, result.Succeeded);
    }

    public sealed record Readings
    {
        public int Count { get; init; }
    }

    public sealed record Read : ICommand<Charger>;

    [Entity("charger", RequestRetentionSeconds = 3600)]
    public sealed class Charger : Entity<Readings>, IHandle<Read>
    {
        public HandlerResult Handle(Read command) => Update(State with { Count = State.Count + 1 });
    }

    [Entity("brief", RequestRetentionSeconds = 60)]
    private sealed class Brief : Entity<Readings>;

    [Entity("endless", RequestRetentionSeconds = double.PositiveInfinity)]
    private sealed class Endless : Entity<Readings>;
}
