using Actors.Entities;
using Actors.Sagas;
using Actors.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Observing;

public sealed class ObserveTests(ObservedNode node) : IClassFixture<ObservedNode>
{
    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task An_entity_is_followed_through_its_creation_changes_deletion_and_expiry()
    {
        var basket = Client.Entities.Get<Basket>("life");
        await using var seen = basket.ObserveAsync(Cancel).Follow();
        Assert.Null(await seen.NextAsync());

        foreach (var items in (int[])[1, 2])
        {
            await basket.ExecuteAsync(new Fill(items), cancellationToken: Cancel);
            Assert.Equal(items, (await seen.NextAsync())!.State.Items);
        }

        await basket.ExecuteAsync(new Discard(), cancellationToken: Cancel);
        Assert.Null(await seen.NextAsync());
        await basket.ExecuteAsync(new Fill(3, Expires: true), cancellationToken: Cancel);
        Assert.Equal(3, (await seen.NextAsync())!.State.Items);
        await node.Host.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Null(await seen.NextAsync());
    }

    [Fact]
    public async Task A_change_whose_commit_is_lost_is_never_shown()
    {
        var basket = await FillAsync("lost", 1);
        await using var seen = basket.ObserveAsync(Cancel).Follow();
        await seen.NextAsync();

        node.Host.LoseChange("lost");
        var once = new ExecuteOptions { AtMostOnce = true };
        await Assert.ThrowsAsync<ActorsException>(() => basket.ExecuteAsync(new Fill(2), once, Cancel));
        await FillAsync("lost", 3);

        Assert.Equal(3, (await seen.NextAsync())!.State.Items);
    }

    [Fact]
    public async Task A_purge_ends_observers_and_refuses_new_ones_until_the_entity_is_created_again()
    {
        var basket = await FillAsync("purged", 1);
        await using var before = basket.ObserveAsync(Cancel).Follow();
        await before.NextAsync();

        await basket.PurgeAsync(cancellationToken: Cancel);
        Assert.Equal(ActorsErrorCode.Purged, await before.FailureAsync());
        await using var after = basket.ObserveAsync(Cancel).Follow();
        Assert.Equal(ActorsErrorCode.Purged, await after.FailureAsync());

        await FillAsync("purged", 2);
        await using var again = basket.ObserveAsync(Cancel).Follow();
        Assert.Equal(2, (await again.NextAsync())!.State.Items);
        await basket.ExecuteAsync(new Discard(), cancellationToken: Cancel);
        Assert.Null(await again.NextAsync());
    }

    [Fact]
    public async Task A_saga_is_followed_from_before_its_start_to_its_end()
    {
        var saga = Client.Sagas.Get<Meal>("whole");
        await using var seen = saga.ObserveAsync(Cancel).Follow();
        var first = seen.NextAsync();
        await Eventually.HoldsAsync(() => node.CountReads("whole") > 0);

        await Client.Sagas.StartAsync("whole", new MealInput(), cancellationToken: Cancel);
        Assert.Equal("cook", (await first).Step);
        await saga.SignalAsync("cook", new Confirmation(), Cancel);
        Assert.Equal("deliver", (await seen.NextAsync()).Step);
        await saga.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Compensated, (await seen.NextAsync()).Status);
        Assert.False(await seen.MoveAsync());

        await saga.PurgeAsync(cancellationToken: Cancel);
        await using var late = saga.ObserveAsync(Cancel).Follow();
        Assert.Equal(ActorsErrorCode.Purged, await late.FailureAsync());
    }

    [Fact]
    public async Task An_outdated_activation_is_found_by_the_next_observer_and_all_get_the_stored_state()
    {
        var basket = await FillAsync("outdated", 1);
        await using var early = basket.ObserveAsync(Cancel).Follow();
        await early.NextAsync();

        // As a second activation would.
        var store = node.Host.Services.GetRequiredService<RecordStore>();
        var row = (await store.ReadAsync(RecordKey.Create("entity/basket", "outdated"), Cancel)).Record!;
        var state = EntityState.Type.Read(row) with { State = EntityValue.Parse("""{"items":2}"""), Version = row.Version + 1 };
        var write = new RecordWrite { Key = row.Key, Action = WriteAction.Update, ExpectedVersion = row.Version, KeepsFacets = true };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write with { State = EntityState.Type.Write(state) }));

        await using var late = basket.ObserveAsync(Cancel).Follow();
        Assert.Equal(2, (await late.NextAsync())!.State.Items);
        Assert.Equal(2, (await early.NextAsync())!.State.Items);
    }

    [Fact]
    public async Task A_caller_whose_member_was_renamed_gets_its_value()
    {
        await FillAsync("renamed", 4);
        await using var seen = Client.Entities.Get<NewBasket>("renamed").ObserveAsync(Cancel).Follow();

        Assert.Equal(4, (await seen.NextAsync())!.State.Count);
    }

    [Fact]
    public async Task Idle_observers_cause_no_reads_and_leave_nothing_behind()
    {
        await FillAsync("idle-0", 1);
        var meal = await Client.Sagas.StartAsync("idle-meal", new MealInput(), cancellationToken: Cancel);
        await using var saga = meal.ObserveAsync(Cancel).Follow();
        var baskets = Enumerable.Range(0, 200).Select(index => Client.Entities.ObserveAsync("basket", $"idle-{index % 2}", Cancel).Follow())
            .ToList();
        await saga.NextAsync();
        await Task.WhenAll(baskets.Select(basket => basket.NextAsync()));
        await Eventually.HoldsAsync(() => Client.Entities.Observers.Count == 2);
        var reads = node.CountReads("idle-0") + node.CountReads("idle-meal");

        // Each move ends the waits, and the calls are sent again.
        for (var round = 0; round < 3; round++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), Cancel);
            await node.Host.AdvanceAsync(TimeSpan.FromSeconds(5));
        }

        Assert.Equal(reads, node.CountReads("idle-0") + node.CountReads("idle-meal"));
        foreach (var basket in baskets) await basket.DisposeAsync();
        await Eventually.HoldsAsync(() => Client.Entities.Observers.Count == 0);
    }

    [Fact]
    public async Task A_stream_shows_a_saga_without_secrets_resumes_and_is_over_after_the_end()
    {
        const string path = "/v1/sagas/meal/streamed/observe";
        await using var first = await node.Host.Http.FollowAsync(path);
        Assert.Equal("absent", (await first.NextAsync()).EventType);
        var saga = await Client.Sagas.StartAsync("streamed", new MealInput(), cancellationToken: Cancel);
        var started = await first.NextAsync();
        Assert.Equal("saga", started.EventType);
        Assert.Contains("\"card\":\"***\"", started.Data, StringComparison.Ordinal);

        await using var resumed = await node.Host.Http.FollowAsync(path, started.EventId);
        var ended = await saga.TerminateAsync(cancellationToken: Cancel);
        Assert.Equal($"{ended.Version}", (await resumed.NextAsync()).EventId);
        Assert.False(await resumed.MoveAsync());

        using var over = await node.Host.Http.OpenAsync(path, $"{ended.Version}");
        Assert.Equal(204, (int)over.StatusCode);
    }

    [Fact]
    public async Task A_stream_shows_an_entity_without_secrets_and_says_that_it_was_purged()
    {
        const string path = "/v1/entities/basket/shown/observe";
        var basket = await FillAsync("shown", 1);
        await using var seen = await node.Host.Http.FollowAsync(path, last: "0");
        Assert.Contains("\"voucher\":\"***\"", (await seen.NextAsync()).Data, StringComparison.Ordinal);

        await basket.PurgeAsync(cancellationToken: Cancel);
        var problem = await seen.NextAsync();
        Assert.Equal("problem", problem.EventType);
        Assert.Contains("\"code\":\"purged\"", problem.Data, StringComparison.Ordinal);
        Assert.False(await seen.MoveAsync());

        using var refused = await node.Host.Http.OpenAsync(path, problem.EventId);
        Assert.Equal(410, (int)refused.StatusCode);

        using var browser = new HttpClient { BaseAddress = node.Host.Http.BaseAddress };
        browser.DefaultRequestHeaders.Add("Accept", "text/event-stream");
        browser.DefaultRequestHeaders.Add("Cache-Control", "no-cache");
        await using var reconnected = await browser.FollowAsync(path, problem.EventId);
        Assert.Contains("\"code\":\"purged\"", (await reconnected.NextAsync()).Data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quiet_stream_repeats_its_id()
    {
        using var response = await node.Host.Http.OpenAsync("/v1/entities/basket/quiet/observe", last: "0");
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(Cancel));
        var lines = ReadAsync();

        await Eventually.StepAsync(() => lines.IsCompleted, () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(15)));
        Assert.Equal("id: 0||id: 0", await lines);

        async Task<string> ReadAsync()
            => $"{await reader.ReadLineAsync(Cancel)}|{await reader.ReadLineAsync(Cancel)}|{await reader.ReadLineAsync(Cancel)}";
    }

    [Theory]
    [InlineData("entities/unknown/a", null, "unknown-entity-type")]
    [InlineData("entities/access-token/a", null, "unknown-entity-type")]
    [InlineData("entities/basket/a%2Fb", null, "invalid-key")]
    [InlineData("entities/basket/known", "x", "invalid-request")]
    [InlineData("entities/basket/known", "999999999", "version-ahead")]
    [InlineData("sagas/unknown/a", null, "unknown-saga-definition")]
    [InlineData("sagas/meal/gone", "7", "not-found")]
    public async Task A_stream_that_cannot_be_is_refused_before_it_begins(string path, string? last, string code)
    {
        await FillAsync("known", 1);
        using var response = await node.Host.Http.OpenAsync($"/v1/{path}/observe", last);

        Assert.False(response.IsSuccessStatusCode);
        Assert.Contains($"\"code\":\"{code}\"", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    private async Task<EntityHandle<Basket>> FillAsync(string id, int items)
    {
        var basket = Client.Entities.Get<Basket>(id);
        await basket.ExecuteAsync(new Fill(items), cancellationToken: Cancel);
        return basket;
    }

    [Entity("basket")]
    internal sealed class NewBasket : Entity<NewBasketState>;

    internal sealed record NewBasketState
    {
        [WasNamed("items")]
        public int Count { get; init; }
    }
}
