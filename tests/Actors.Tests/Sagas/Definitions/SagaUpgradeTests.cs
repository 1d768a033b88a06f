using Actors.Entities.Counters;
using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>
/// One definition in builds that stand side by side in a rolling deployment. Its steps are the same in all of them, so neither its
/// version nor its hash differs; what its input holds does.
/// </summary>
[SecondTier]
public sealed class SagaUpgradeTests
{
    private static readonly SagaRetry UntilStocked = new()
    {
        Attempts = 10_000,
        Delay = TimeSpan.FromMilliseconds(20),
        DelayMax = TimeSpan.FromMilliseconds(20),
        RetriedCodes = ["out-of-stock"],
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_saga_that_uses_a_member_of_the_newer_build_waits_for_that_build()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var newer = await StartAsync<TripNext>(database))
        {
            await newer.Client.Sagas.StartAsync<TripNext>("t-1", new TripWithNote("t-1", "by the window"), cancellationToken: Cancel);
            await CountedAsync(newer);
        }

        await using (var older = await StartAsync<TripNow>(database))
        {
            await RestockAsync(older);
            var waiting = await UntilAsync(older, saga => saga.Status != SagaStatus.Running);
            Assert.Equal((SagaStatus.Waiting, SagaErrorCodes.Unreadable), (waiting.Status, waiting.Error?.Code));
        }

        await using var again = await StartAsync<TripNext>(database);
        Assert.Equal(SagaStatus.Completed, (await UntilAsync(again, saga => saga.IsFinal)).Status);
    }

    [Fact]
    [SagaScenario(68)]
    public async Task A_saga_of_the_newer_build_is_finished_by_the_older_one_and_found_again_by_the_newer()
    {
        var input = """{"id":"t-1"}""";
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var newer = await StartAsync<TripNext>(database))
        {
            await newer.Client.Sagas.StartAsync("upgraded-trip", "t-1", input, cancellationToken: Cancel);
            await CountedAsync(newer);
        }

        await using (var older = await StartAsync<TripNow>(database))
        {
            await RestockAsync(older);
            Assert.Equal(SagaStatus.Completed, (await UntilAsync(older, saga => saga.IsFinal)).Status);
        }

        await using var again = await StartAsync<TripNext>(database);
        Assert.False((await again.Client.Sagas.StartAsync("upgraded-trip", "t-1", input, cancellationToken: Cancel)).Created);
    }

    [Fact]
    public async Task A_start_that_is_repeated_after_a_deployment_finds_its_saga()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var older = await StartAsync<TripNow>(database))
        {
            await older.Client.Sagas.StartAsync("upgraded-trip", "t-1", """{"id":"t-1"}""", cancellationToken: Cancel);
        }

        await using var newer = await StartAsync<TripNext>(database);
        Assert.False((await newer.Client.Sagas.StartAsync("upgraded-trip", "t-1", """{"id":"t-1"}""", cancellationToken: Cancel)).Created);
    }

    [Fact]
    public async Task A_typed_start_that_the_next_build_repeats_with_a_new_empty_member_finds_its_saga()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var older = await StartAsync<TripNow>(database))
        {
            await older.Client.Sagas.StartAsync<TripNow>("t-1", new Trip("t-1"), cancellationToken: Cancel);
        }

        await using var newer = await StartAsync<TripNext>(database);
        var saga = await newer.Client.Sagas.StartAsync<TripNext>("t-1", new TripWithNote("t-1"), cancellationToken: Cancel);
        Assert.Equal("""{"id":"t-1"}""", (await saga.DescribeAsync(Cancel)).Input);
        var other = await Assert.ThrowsAsync<ActorsException>(
            () => newer.Client.Sagas.StartAsync<TripNext>("t-1", new TripWithNote("t-1", "by the window"), cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.SagaInputDiffers, other.Code);
    }

    [Fact]
    [SagaScenario(37)]
    public async Task A_saga_whose_input_a_build_cannot_read_waits_for_one_that_can()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var older = await StartAsync<TripNow>(database))
        {
            await older.Client.Sagas.StartAsync("upgraded-trip", "t-1", """{"id":"t-1"}""", cancellationToken: Cancel);
            await CountedAsync(older);
        }

        await using (var broken = await StartAsync<TripBroken>(database))
        {
            await RestockAsync(broken);
            var waiting = await UntilAsync(broken, saga => saga.Status != SagaStatus.Running);
            Assert.Equal((SagaStatus.Waiting, SagaErrorCodes.Unreadable), (waiting.Status, waiting.Error?.Code));
        }

        await using var mended = await StartAsync<TripNow>(database);
        Assert.Equal(SagaStatus.Completed, (await UntilAsync(mended, saga => saga.IsFinal)).Status);
    }

    [Theory]
    [InlineData(ActorsErrorCode.InvalidCommand)]
    [InlineData(ActorsErrorCode.UnknownCommand)]
    [InlineData(ActorsErrorCode.UnknownEntityType)]
    public async Task A_target_of_a_build_that_does_not_know_the_command_yet_turns_no_saga_back(ActorsErrorCode code)
    {
        await using var world = new SagaWorld(CrashMode.Crash, -1);
        var calls = 0;
        world.Participants.Refuse = step => step == "flight" && ++calls <= 3 ? new Refusal(code, "Not here.") : null;
        Assert.Equal(SagaStatus.Completed, (await world.RunAsync()).Status);
        Assert.Equal(4, calls);
    }

    private static Task<ActorsTestHost> StartAsync<TSaga>(MemoryDatabase database)
        where TSaga : SagaDefinition, new() => ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(database).AddEntity<Stock>().AddSaga<TSaga>(),
            silo =>
            {
                silo.Configuration["Actors:Sagas:WaitPeriod"] = "00:00:01";
            });

    private static Task<StockLevel> RestockAsync(ActorsTestHost host)
        => host.Client.Entities.Get<Stock>("seat").ExecuteAsync(new Restock(1), cancellationToken: Cancel);

    /// <summary>Waits until the first step is done; the second one then waits for stock.</summary>
    private static async Task CountedAsync(ActorsTestHost host) => await UntilAsync(host, saga => saga.Step == "seat");

    private static Task<SagaDescription> UntilAsync(ActorsTestHost host, Func<SagaDescription, bool> seen)
        => Eventually.ReadAsync(() => host.Client.Sagas.Get("upgraded-trip", "t-1").DescribeAsync(Cancel), seen, "the saga has changed");

    private static void Build<TInput>(SagaBuilder<TInput> saga, Func<TInput, string> id)
        where TInput : class => saga
        .Compensatable("count", step => step.Do<Counter>(x => id(x.Input), _ => new Counter.Add(1)).Undo<Counter>(x => id(x.Input), _ => new Counter.Add(-1)))
        .Compensatable("seat", step => step
            .Do<Stock>(_ => "seat", x => new Reserve(id(x.Input), 1)).Undo<Stock>(_ => "seat", x => new Release(id(x.Input))).Retry(UntilStocked));

    internal sealed record Trip(string Id);

    internal sealed record TripWithNote(string Id, string? Note = null);

    internal sealed record TripWithNumber(int Id);

    [Saga("upgraded-trip")]
    internal sealed class TripNow : SagaDefinition<Trip>
    {
        protected override void Build(SagaBuilder<Trip> saga) => SagaUpgradeTests.Build(saga, trip => trip.Id);
    }

    [Saga("upgraded-trip")]
    internal sealed class TripNext : SagaDefinition<TripWithNote>
    {
        protected override void Build(SagaBuilder<TripWithNote> saga) => SagaUpgradeTests.Build(saga, trip => trip.Id);
    }

    [Saga("upgraded-trip")]
    internal sealed class TripBroken : SagaDefinition<TripWithNumber>
    {
        protected override void Build(SagaBuilder<TripWithNumber> saga) => SagaUpgradeTests.Build(saga, trip => $"{trip.Id}");
    }
}
