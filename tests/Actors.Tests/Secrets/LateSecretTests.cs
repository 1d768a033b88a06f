using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Releases;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Secrets;

/// <summary>One build stores a card's number as an ordinary member, and the next one declares it a secret.</summary>
[SecondTier]
public sealed class LateSecretTests : IDisposable
{
    private const string Number = "4111-1111";
    private const string Card = $$$"""{"card":{"holder":"Ada","number":"{{{Number}}}"}}""";
    private const string InClearText = $"select kind from record where instr(state, '{Number}') > 0 order by kind";
    private const string Passes = "select key from meta where key glob 'secrets:*'";

    private const string MakePassesDue =
        "update meta set value = json_set(value, '$.nextPassAt', '2000-01-01T00:00:00Z') where key glob 'secrets:*'";

    private static readonly SagaSignal<string> Go = new("go");

    private readonly StoreCopy _copy = new(postgres: null);

    public void Dispose() => _copy.Dispose();

    [Fact]
    public async Task The_API_hides_what_was_stored_before()
    {
        await StoreAsync();

        // The background work cannot change a row, so only the hiding counts.
        await _copy.QueryAsync("create trigger frozen before update of state on record begin select raise(ignore); end");
        await using var later = await StartAsync<SecretCard>();

        string[] paths =
        [
            "entities/wallet/1", "entities/wallet", "entities/wallet/1/timers", "events/history?kind=entity/wallet", "sagas/pay/1",
            "sagas?view=full", "jobs/charge/1", "jobs", "schedules/daily", "schedules",
        ];
        List<string> replies = [await KeepAsync(later)];
        foreach (var path in paths) replies.Add(await later.Http.GetStringAsync(new Uri($"/v1/{path}", UriKind.Relative), Cancel));

        Assert.All(replies, reply => Assert.DoesNotContain(Number, reply, StringComparison.Ordinal));
        Assert.All(replies, reply => Assert.Contains("***", reply, StringComparison.Ordinal));
        Assert.Equal(4, (await _copy.QueryAsync(InClearText)).Count);
    }

    [Fact]
    public async Task Stored_records_are_encrypted_and_keep_their_meaning_also_after_a_rollback()
    {
        await using (await StartAsync<SecretCard>()) await Eventually.ReadAsync(() => _copy.QueryAsync(Passes), kinds => kinds.Count == 3);
        await StoreAsync();
        Assert.Equal(["entity/wallet", "saga/charge", "saga/pay", "schedule"], await _copy.QueryAsync(InClearText));

        // While a deployment is under way, silos without the key must still read the rows.
        await using (await StartAsync<SecretCard>()) await Eventually.ReadAsync(() => _copy.QueryAsync(Passes), kinds => kinds.Count == 3);
        Assert.Equal(4, (await _copy.QueryAsync(InClearText)).Count);
        await _copy.QueryAsync(MakePassesDue);

        await using var host = await StartAsync<SecretCard>();
        await Eventually.ReadAsync(() => _copy.QueryAsync(InClearText), kinds => kinds.Count == 0);

        var wallet = await host.Client.Entities.Get<App<SecretCard>.Wallet>("1").DescribeAsync(Cancel);
        Assert.Equal(Number, wallet!.State.Card!.Number);
        await EnqueueAsync(host);
        await host.Client.Sagas.Get<App<SecretCard>.Pay>("1").SignalAsync(Go, "now", cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromSeconds(61));
        Assert.Equal(SagaStatus.Completed, (await host.Client.Sagas.Get<App<SecretCard>.Pay>("1").DescribeAsync(Cancel)).Status);

        // A move of the clock waits until a job is claimed, and not until it has run.
        await host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal([Number], host.Services.GetRequiredService<List<string>>());
    }

    private static async Task<string> KeepAsync(ActorsTestHost host)
    {
        using var response = await host.Http.RequestAsync(
            HttpMethod.Post, "/v1/entities/wallet/1/commands/keep", JsonNode.Parse(Card), ("Idempotency-Key", "once"));
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancel);
    }

    private static async Task EnqueueAsync(ActorsTestHost host)
    {
        var body = new { input = JsonNode.Parse(Card), delaySeconds = 60 };
        using var response = await host.Http.RequestAsync(HttpMethod.Put, "/v1/jobs/charge/1", body);
        response.EnsureSuccessStatusCode();
    }

    private async Task StoreAsync()
    {
        await using var host = await StartAsync<PlainCard>();
        var card = new PlainCard("Ada", Number);
        await KeepAsync(host);
        await EnqueueAsync(host);
        await host.Client.Sagas.StartAsync<App<PlainCard>.Pay>("1", new App<PlainCard>.Purchase(card), cancellationToken: Cancel);
        var daily = new Schedule(ScheduleTarget.Enqueue(new App<PlainCard>.Order(card))) { Interval = TimeSpan.FromDays(1) };
        await host.Client.Schedules.PutAsync("daily", daily, Cancel);
        await host.SettleAsync(cancellationToken: Cancel);
        await Eventually.ReadAsync(() => _copy.QueryAsync(Passes), kinds => kinds.Count == 0);
    }

    private Task<ActorsTestHost> StartAsync<TCard>()
        where TCard : class, ICard
        => ActorsTestHost.StartAsync(actors =>
        {
            actors.UseSqlite(_copy.SqlitePath);
            actors.AddEntity<App<TCard>.Wallet>().AddSaga<App<TCard>.Pay>().AddJob<App<TCard>.Charge>();
            actors.Services.AddSingleton(new List<string>());
            actors.Services.Configure<RecordStoreOptions>(options => options.SecretKeys = [Convert.ToBase64String(new byte[32])]);
        });

    internal interface ICard
    {
        string Number { get; }
    }

    internal sealed record PlainCard(string Holder, string Number) : ICard;

    internal sealed record SecretCard(string Holder, [Secret] string Number) : ICard;

    internal static class App<TCard>
        where TCard : class, ICard
    {
        internal sealed record Contents
        {
            public TCard? Card { get; init; }
        }

        internal sealed record Keep(TCard Card) : ICommand<Wallet, TCard>;

        internal sealed record Kept(TCard Card);

        [Entity("wallet")]
        internal sealed class Wallet : Entity<Contents>, IHandle<Keep, TCard>
        {
            public HandlerResult<TCard> Handle(Keep command) => Update(new Contents { Card = command.Card }, command.Card)
                .Emit(new Kept(command.Card))
                .Schedule("renew", TimeSpan.FromDays(9), command);
        }

        [Job("charge")]
        internal sealed record Order(TCard Card);

        internal sealed class Charge(List<string> charged) : IJob<Order>
        {
            public Task RunAsync(Order input, JobContext job, CancellationToken cancellationToken)
            {
                charged.Add(input.Card.Number);
                return Task.CompletedTask;
            }
        }

        internal sealed record Purchase(TCard Card);

        [Saga("pay")]
        internal sealed class Pay : SagaDefinition<Purchase>
        {
            protected override void Build(SagaBuilder<Purchase> saga)
            {
                saga.Pivot("keep", step => step.Do<Wallet>(_ => "1", x => new Keep(x.Input.Card)));
                saga.WaitFor(Go, TimeSpan.FromDays(300));
            }
        }
    }
}
