using System.Security.Cryptography;
using Actors.Entities;
using Actors.Erasure;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Shop;
using static Actors.Tests.Erasure.PurgeWorld;

namespace Actors.Tests.Erasure;

/// <summary>Purges where other features have copies, or stand in the way.</summary>
[SecondTier]
public sealed class PurgeReachTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_entity_whose_key_is_gone_is_purged_and_no_such_record_holds_up_a_purge()
    {
        var key = RandomNumberGenerator.GetBytes(32);
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Echo>().AddEntity<Vault>().AddSaga<Greeting>(),
            silo => silo.Configuration["Actors:Storage:SecretKeys:0"] = Convert.ToBase64String(key));
        var options = new ExecuteOptions { RequestId = "once" };
        var vault = host.Client.Entities.Get<Vault>("ada");
        await vault.ExecuteAsync(new Keep("sesame"), options, Cancel);

        await host.Client.Schedules.PutAsync(
            "keep", new Schedule(ScheduleTarget.Send("bob", new Keep("word"))) { Cron = "@yearly" }, Cancel);
        var to = new Destination { Command = new CommandDestination("vault", "keep", "bob", """{"word":"word"}""") };
        await host.Client.Subscriptions.OpenAsync("keep", new(new("lock", []), From: null) { To = to }, Cancel);

        RandomNumberGenerator.Fill(key);
        await host.RestartAsync();
        await host.GreetAsync("hello", "bob", "bob@example.com");
        Assert.Equal(new PurgeResult(1, 0), await vault.PurgeAsync(null, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel));
        var sagas = host.Client.Sagas.PurgeAsync(new ListSagas { Tag = Customer.TagOf("bob") }, null, Cancel);
        Assert.Equal(new PurgeResult(1, 0), await sagas.WaitAsync(Eventually.DefaultTimeout, Cancel));

        Assert.Null(await vault.DescribeAsync(Cancel));
        Assert.Equal(ActorsErrorCode.Purged, await CodeAsync(() => vault.ExecuteAsync(new Keep("sesame"), options, Cancel)));
    }

    [Fact]
    public async Task A_refusal_is_removed_from_schedules_and_from_dead_letters_of_other_keys()
    {
        await using var host = await StartAsync();
        var rude = new Say("!Ada is blocked");
        var to = new Destination { Command = new CommandDestination("echo", "say", "ada", ActorsJson.Write(rude)), Attempts = 1 };
        await host.Client.Subscriptions.OpenAsync("tell", new(new("entity/customer", []), From: "") { To = to }, Cancel);
        await host.RegisterAsync("bob", "bob@example.com");
        await host.Client.Schedules.PutAsync("daily", new Schedule(ScheduleTarget.Send("ada", rude)) { Cron = "@yearly" }, Cancel);
        await host.Client.Schedules.ActAsync("daily", new ActOnSchedule(ScheduleVerb.Run), Cancel);
        await host.SettleAsync(cancellationToken: Cancel);
        Assert.All(await ReadCopiesAsync(), copy => Assert.Contains("Ada is blocked", copy, StringComparison.Ordinal));

        await host.Client.Entities.PurgeAsync("echo", "ada", null, Cancel);
        Assert.All(await ReadCopiesAsync(), copy => Assert.DoesNotContain("Ada", copy, StringComparison.Ordinal));

        async Task<string?[]> ReadCopiesAsync() =>
        [
            Assert.Single((await host.Client.Schedules.DescribeAsync("daily", Cancel))!.Runs).Detail,
            Assert.Single((await host.Client.Subscriptions.DescribeAsync("tell", Cancel))!.Failed).Error,
            (await host.EventsAsync("subscription")).Single(read => read.Type == "event-dead-lettered").Data,
        ];
    }

    [Fact]
    public async Task A_refusal_that_a_subscriber_gets_from_the_client_is_removed_too()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Customer>().AddEntity<Echo>().Services
            .AddSubscriber<Caller>("call", options => options.On("entity/customer").FromOldest().Attempts = 1));
        await host.RegisterAsync("bob", "bob@example.com");
        await host.SettleAsync(cancellationToken: Cancel);

        await host.Client.Entities.PurgeAsync("echo", "ada", null, Cancel);
        var failed = Assert.Single((await host.Client.Subscriptions.DescribeAsync("call", Cancel))!.Failed);
        Assert.DoesNotContain("Ada", failed.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_purge_by_tag_reaches_the_receipts_of_a_saga_that_was_deleted(bool encrypts)
    {
        await using var host = await StartAsync(encrypts: encrypts);
        var store = host.Services.GetRequiredService<RecordStore>();
        var steps = new Dictionary<string, string>();
        foreach (var id in (string[])["ada", "bob"])
        {
            await host.GreetAsync(id, id, $"{id}@example.com");
            var row = await store.ReadAsync(RecordKey.Create("saga/greeting", id), Cancel);
            steps[id] = SagaKeys.Do("greeting", id, SagaState.Type.Read(row.Record!).Start, "say");
        }

        await host.AdvanceAsync(TimeSpan.FromDays(31));
        var result = await host.Client.Sagas.PurgeAsync(new ListSagas { Tag = Customer.TagOf("ada") }, null, Cancel);

        Assert.Equal(new PurgeResult(0, 0), result);
        Assert.DoesNotContain("example.com", await ReplyAsync("ada"), StringComparison.Ordinal);
        Assert.Contains("bob@example.com", await ReplyAsync("bob"), StringComparison.Ordinal);

        async Task<string> ReplyAsync(string id)
            => (await store.ReadReceiptAsync(RecordKey.Create("entity/echo", $"hall-{id}"), steps[id], Cancel)).Receipt!.Reply;
    }

    private sealed class Caller(ActorsClient actors) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => actors.Entities.Get<Echo>("ada").ExecuteAsync(new Say("!Ada is blocked"), null, cancellationToken);
    }

    [Entity("vault")]
    internal sealed class Vault : Entity<VaultState>, IHandle<Keep, bool>
    {
        public HandlerResult<bool> Handle(Keep command) => Update(new VaultState { Word = command.Word }, true).Emit(command);
    }

    internal sealed record VaultState
    {
        [Secret]
        public string Word { get; init; } = "";
    }

    internal sealed record Keep([Secret] string Word) : Commands.ICommand<Vault, bool>;
}
