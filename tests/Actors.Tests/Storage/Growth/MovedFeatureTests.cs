using Actors.Commands;
using Actors.Entities;
using Actors.GrainStorage;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Erasure;
using Actors.Tests.Support;
using Npgsql;
using Shop;

namespace Actors.Tests.Storage;

/// <summary>What is built on records continues on a running node while their slots move.</summary>
[SecondTier]
public sealed class MovedFeatureTests(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Timers_indexes_grain_state_and_reminders_move()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await using var host = await ActorsTestHost.StartAsync(actors => UseAll(actors, store).AddEntity<Bell>());
        var records = new GrainRecords(new(store.Silo.Store), TimeProvider.System);
        var reminders = new ActorsReminderTable(new(store.Silo.Store), records);
        string[] ids = [.. Enumerable.Range(10, 20).Select(n => $"b{n}")];
        var versions = new Dictionary<string, long>();
        foreach (var id in ids)
        {
            await host.Client.Entities.Get<Bell>(id).ExecuteAsync(new Wind(TimeSpan.FromHours(1)), cancellationToken: Cancel);
            await host.Client.Entities.Get<Bell>($"soon-{id}")
                .ExecuteAsync(new Wind(TimeSpan.FromSeconds(3)), cancellationToken: Cancel);
            versions[id] = (await records.InsertAsync(RecordKey.Create("grain/cart", id), "{}"))!.Value;
            var cart = GrainId.Create("cart", id);
            await reminders.UpsertRow(new ReminderEntry { GrainId = cart, ReminderName = "r", Period = TimeSpan.FromDays(1) });
        }

        await store.PlanAsync(PlanAction.Add, 1);
        await Eventually.HoldsAsync(async () => (await store.ViewAsync()).IsAtRest, timeout: TimeSpan.FromMinutes(3));

        await Eventually.HoldsAsync(async () => (await FindAsync("hasRung = true")).SequenceEqual(ids.Select(id => $"soon-{id}")));
        Assert.Equal(ids, await FindAsync("hasRung = false"));
        var pending = await store.SqlAsync(1, "select count(*) from actors.record where key like 'b%' and due_at > now()");
        Assert.Equal($"{ids.Count(id => Slots.Of(id) >= 512)}", pending);
        Assert.Equal(ids.Length, (await reminders.ReadRows(0, 0)).Reminders.Count);
        foreach (var (id, version) in versions)
        {
            Assert.NotNull(await records.UpdateAsync(RecordKey.Create("grain/cart", id), version, "[]"));
        }

        async Task<IEnumerable<string>> FindAsync(string where)
        {
            var page = await host.Client.Entities.QueryAsync(new QueryEntities { Type = "bell", Where = where }, Cancel);
            return page.Items.Select(bell => bell.Id);
        }
    }

    [Fact]
    public async Task A_purge_is_refused_during_a_plan_and_then_reaches_the_events_and_receipts_in_both_databases()
    {
        const string canary = "canary@example.com";
        const string traces = """
            select count(*) from (select data from actors.event union all select reply from actors.receipt
                union all select state from actors.record) r where data like '%canary%'
            """;
        await using var store = await GrowingStore.CreateAsync(postgres);
        await using var host = await ActorsTestHost.StartAsync(actors => UseAll(actors, store).AddEntity<Customer>());
        var id = GrowingStore.MovedFirst().First();
        await host.RegisterAsync(id, canary, "before");

        // An open transaction keeps the plan at its first step.
        await using (var user = new NpgsqlConnection(store.Addresses[0] + ";Pooling=false"))
        {
            await user.OpenAsync(Cancel);
            await using var open = new NpgsqlCommand("begin; select from actors.meta", user);
            await open.ExecuteNonQueryAsync(Cancel);
            await store.PlanAsync(PlanAction.Add, 1);
            var refusal = await Assert.ThrowsAnyAsync<ActorsException>(PurgeAsync);
            Assert.Contains("Slots are moving", refusal.Message, StringComparison.Ordinal);
        }

        await Eventually.HoldsAsync(async () => (await store.ViewAsync()).IsAtRest, timeout: TimeSpan.FromMinutes(3));
        await host.RegisterAsync(id, $"second-{canary}", "after");
        Assert.DoesNotContain("0", new[] { await store.SqlAsync(0, traces), await store.SqlAsync(1, traces) });

        await PurgeAsync();

        Assert.Equal(("0", "0"), (await store.SqlAsync(0, traces), await store.SqlAsync(1, traces)));

        Task PurgeAsync() => Customer.EraseAsync(host.Client, id, "Request 7").WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    private static ActorsBuilder UseAll(ActorsBuilder actors, GrowingStore store)
        => store.Addresses.Aggregate(actors, (builder, address) => builder.UsePostgres(address));

    [Entity("bell")]
    [Indexed(nameof(BellState.HasRung))]
    internal sealed class Bell : Entity<BellState>, IHandle<Wind, bool>, IHandle<Ring, bool>
    {
        public HandlerResult<bool> Handle(Wind command) => Update(new BellState(), true).Schedule("ring", command.After, new Ring());

        public HandlerResult<bool> Handle(Ring command) => Update(new BellState { HasRung = true }, true);
    }

    internal sealed record BellState
    {
        public bool HasRung { get; init; }
    }

    internal sealed record Wind(TimeSpan After) : ICommand<Bell, bool>;

    internal sealed record Ring : ICommand<Bell, bool>;
}
