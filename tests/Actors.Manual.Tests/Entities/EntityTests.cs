using System.Text.Json;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Feed;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of docs/entities.md.</summary>
[SecondTier]
public sealed class EntityTests
{
    [Fact]
    public async Task A_registered_entity_executes_commands()
    {
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.AddActorsServer(actors => actors.AddEntity<Wallet>());
        });
        var actors = server.Client;

        EntityHandle<Wallet> wallet = actors.Entities.Get<Wallet>("ada");
        long balance = await wallet.ExecuteAsync(new Deposit(500));
        EntityDescription<WalletState>? stored = await wallet.DescribeAsync();     // Null if the entity does not exist.

        Assert.Equal(500, balance);
        Assert.Equal(500, stored?.State.Cents);
    }

    [Fact]
    public async Task A_refusal_is_an_exception_with_the_handlers_code()
    {
        await using var host = await StartAsync();
        var wallet = host.Client.Entities.Get<Wallet>("ada");
        string? message = null;

        try
        {
            await wallet.ExecuteAsync(new Pay("bakery", 900));
        }
        catch (EntityRefusedException refused) when (refused.Reason == "insufficient-funds")
        {
            message = refused.Message;
        }

        Assert.Equal("Wallet ada has only 0 cents.", message);
    }

    [Fact]
    public async Task Options_set_the_request_id_and_preconditions()
    {
        await using var host = await StartAsync();
        var actors = host.Client;
        var wallet = actors.Entities.Get<Wallet>("ada");

        // Executed once, even if the process restarts and repeats the call.
        Executed<long> deposit = await wallet.ExecuteVersionedAsync(new Deposit(500), new ExecuteOptions { RequestId = "top-up-7" });

        // Refused if the entity has changed since. Version 0 means that it must not exist.
        await wallet.ExecuteAsync(new Pay("bakery", 100), new ExecuteOptions { IfVersion = deposit.Version });

        // Refused if the entity has seen a later holder of the lock.
        await using var payout = await actors.Locks.AcquireAsync("payout");
        await wallet.ExecuteAsync(new Pay("bank", 100), new ExecuteOptions { Fence = new Fence(payout.Name, payout.FencingToken) });

        var repeat = await wallet.ExecuteVersionedAsync(new Deposit(500), new ExecuteOptions { RequestId = "top-up-7" });
        Assert.True(repeat.Replayed);
        Assert.Equal(300, (await wallet.DescribeAsync())?.State.Cents);
    }

    [Fact]
    public async Task Entities_are_listed_by_their_tags()
    {
        await using var host = await StartAsync();
        var actors = host.Client;
        await actors.Entities.Get<Invitation>("i-1").ExecuteAsync(new Invite("red", "1234"));
        await actors.Entities.Get<Invitation>("i-2").ExecuteAsync(new Invite("blue", "5678"));
        List<InvitationState> states = [];

        var filter = new ListEntities { Type = "invitation", Prefix = "i-", Tag = "team:red" };
        long count = await actors.Entities.CountAsync(filter);
        Page<EntityDescription> page = await actors.Entities.ListAsync(filter);     // Continue with Cursor = page.NextCursor.
        await foreach (var entity in actors.Entities.ListAllAsync(filter)) states.Add(entity.As<InvitationState>().State);

        Assert.Equal(1, count);
        Assert.Equal("i-1", Assert.Single(page.Items).Id);
        Assert.Equal("1234", Assert.Single(states).Pin);
    }

    [Fact]
    public async Task A_caller_without_the_class_sends_JSON()
    {
        await using var host = await StartAsync();
        var actors = host.Client;

        // Without the entity's class: the types with the JSON schemas of their commands, and a command as JSON.
        var types = await actors.Entities.ListTypesAsync();
        Executed executed = await actors.Entities.ExecuteAsync("wallet", "ada", "deposit", """{"cents":500}""");

        Assert.Contains(types, type => type.Type == "wallet");
        Assert.Equal("500", executed.Body);
    }

    [Fact]
    public async Task A_recording_refusal_stores_its_state()
    {
        await using var host = await StartAsync();
        var invitation = await InviteAsync(host);

        await Assert.ThrowsAsync<EntityRefusedException>(() => invitation.ExecuteAsync(new Accept("bob", "0000")));

        Assert.Equal(1, (await invitation.DescribeAsync())?.State.Failures);
    }

    [Fact]
    public async Task Only_what_handlers_emit_is_an_event()
    {
        await using var host = await StartAsync();
        var invitation = await InviteAsync(host);

        await invitation.ExecuteAsync(new Visit());
        await Assert.ThrowsAsync<EntityRefusedException>(() => invitation.ExecuteAsync(new Accept("bob", "0000")));
        await invitation.ExecuteAsync(new Accept("bob", "1234"));

        var batch = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "entity/invitation" });
        Assert.Equal(["visited", "pin-rejected", "accepted"], batch.Events.Select(received => received.Type));
    }

    [Fact]
    public async Task An_entity_is_deleted_after_its_time_to_live()
    {
        await using var host = await StartAsync();
        var invitation = await InviteAsync(host);

        await host.AdvanceAsync(TimeSpan.FromDays(8));

        Assert.Null(await invitation.DescribeAsync());
    }

    [Fact]
    public async Task Documents_and_counters_need_no_registration()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        var settings = actors.Entities.Get<Document>("settings");
        await settings.ExecuteAsync(new Document.Put(JsonElement.Parse("""{"theme":"dark"}"""), Tags: ["ui"], TtlSeconds: 3600));
        await settings.ExecuteAsync(new Document.Patch(JsonElement.Parse("""{"font":12}""")));     // A JSON merge patch (RFC 7396).
        JsonElement? value = (await settings.DescribeAsync())?.State.Value;
        await settings.ExecuteAsync(new Document.Delete());

        var visits = actors.Entities.Get<Counter>("visits");
        await visits.ExecuteAsync(new Counter.Add(3));
        CounterValue total = await visits.ExecuteAsync(new Counter.Get());

        Assert.Equal("""{"theme":"dark","font":12}""", value?.GetRawText());
        Assert.Equal(3, total.Value);
    }

    private static Task<ActorsTestHost> StartAsync()
        => ActorsTestHost.StartAsync(actors => actors.AddEntity<Wallet>().AddEntity<Invitation>());

    private static async Task<EntityHandle<Invitation>> InviteAsync(ActorsTestHost host)
    {
        var invitation = host.Client.Entities.Get<Invitation>("i-1");
        await invitation.ExecuteAsync(new Invite("red", "1234"));
        return invitation;
    }
}
