using System.Net;
using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

public enum CommandDoor { Client, Http, Batch, Outbox, Step, Send, Subscriber }

public enum ReadDoor { Client, Http, Batch, Cache, Observer }

public enum KeyDoor { Client, Http, Outbox, Send }

/// <summary>Calls the <see cref="Market"/> through each of its doors, as the tenant of the current context.</summary>
internal sealed class MarketCalls(Market market, ActorsTestHost host)
{
    private const string OtherTenant = "other-tenant";

    private ActorsClient Client => host.Client;

    internal static async Task<bool> IsRefusedAsync(Func<Task> call)
    {
        try
        {
            await call();
            return false;
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.OtherTenant)
        {
            return true;
        }
    }

    /// <summary>Sends a token to a purse. A refusal reaches <see cref="Market.Refused"/> by <see cref="IsUnderWayAsync"/>.</summary>
    internal async Task DropAsync(CommandDoor door, string purse, string token)
    {
        var drop = new Drop(token);
        var isRefused = await IsRefusedAsync(() => door switch
        {
            CommandDoor.Client => Client.Entities.Get<Purse>(purse).ExecuteAsync(drop),
            CommandDoor.Http => SendAsync(HttpMethod.Post, $"entities/market-purse/{purse}/commands/drop", drop, token),
            CommandDoor.Batch => DropInBatchAsync(purse, drop),
            CommandDoor.Outbox => SaveAsync(db => db.SendCommand(purse, drop)),
            CommandDoor.Step => Client.Sagas.StartAsync(token, new TopUpInput(purse, token)),
            CommandDoor.Send => Client.Entities.Get<Noticeboard>(token).ExecuteAsync(new Forward(purse, token)),
            _ => Client.Entities.Get<Noticeboard>(token).ExecuteAsync(new Announce(purse, token)),
        });
        if (isRefused) market.Refused[token] = true;
    }

    /// <summary>Ends a token's failure as an operator would. Returns whether the token is still on its way.</summary>
    internal async Task<bool> IsUnderWayAsync(CommandDoor door, string token)
    {
        using var asOperator = ActorsContext.Leave();
        return door switch
        {
            CommandDoor.Outbox => await HasMessagesAsync(),
            CommandDoor.Step => await HasSagaAsync(token),
            CommandDoor.Send => await HasSendAsync(token),
            _ => false,
        };
    }

    /// <summary>Returns the tokens of a purse.</summary>
    internal async Task<string[]> ReadAsync(ReadDoor door, string purse)
    {
        var entities = Client.Entities;
        var state = door switch
        {
            ReadDoor.Client => (await entities.DescribeAsync("market-purse", purse))?.State,
            ReadDoor.Http => (await SendAsync(HttpMethod.Get, $"entities/market-purse/{purse}"))?["state"]!.ToJsonString(),
            ReadDoor.Batch => (await entities.ReadManyAsync([BatchRead.For<Purse>(purse)]))[0].Value?.State,
            ReadDoor.Cache => (await entities.ReadAsync("market-purse", purse, new() { MaxAge = TimeSpan.FromSeconds(30) }))?.State,
            _ => (await entities.ObserveAsync("market-purse", purse).FirstAsync().AsTask().WaitAsync(Eventually.DefaultTimeout))?.State,
        };
        return state is null ? [] : [.. JsonNode.Parse(state)!["all"]!.AsArray().Select(token => $"{token}")];
    }

    /// <summary>Enqueues a chore that replaces the one that waits under its key.</summary>
    internal Task AssignAsync(KeyDoor door, string key, string token, TimeSpan delay)
    {
        var (chore, options) = (new Chore(token), new JobOptions { Key = key, Replace = true, Delay = delay });
        var body = new { input = chore, replace = true, delaySeconds = delay.TotalSeconds };
        return door switch
        {
            KeyDoor.Client => Client.Jobs.EnqueueAsync(chore, options),
            KeyDoor.Http => SendAsync(HttpMethod.Post, $"jobs/market-chore/{key}/runs", body, token),
            KeyDoor.Outbox => SaveAsync(db => db.Enqueue(chore, options)),
            _ => Client.Entities.Get<Noticeboard>($"for-{key}").ExecuteAsync(new Assign(key, token, delay)),
        };
    }

    internal async Task SaveAsync(Action<DbContext> add)
    {
        await using var db = NewDb();
        add(db);
        await db.SaveChangesAsync();
    }

    /// <summary>Returns null for 404, and throws a refusal for another tenant's record as the client does.</summary>
    internal async Task<JsonNode?> SendAsync(HttpMethod method, string path, object? body = null, string? requestId = null)
    {
        var tenant = Tenants.Current == "" ? Visitor : Tenants.Current;
        using var response = await host.Http.RequestAsync(
            method, $"/v1/{path}", body, (TenantHeader, tenant), ("Idempotency-Key", requestId));
        var text = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode) return text.Length == 0 ? new JsonObject() : JsonNode.Parse(text);
        if (response.StatusCode == HttpStatusCode.NotFound) return null;

        var problem = JsonNode.Parse(text)!;
        Assert.True(response.StatusCode == HttpStatusCode.Conflict && $"{problem["code"]}" == OtherTenant, text);
        throw new ActorsException(new Refusal(ActorsErrorCode.OtherTenant, $"{problem["detail"]}"));
    }

    internal async Task<bool> HasMessagesAsync()
    {
        var outbox = host.Services.GetRequiredService<Outbox<MarketDb>>();
        foreach (var failed in await outbox.ListFailedAsync())
        {
            if (failed.ErrorCode == OtherTenant && failed.Name == "drop")
            {
                market.Refused[$"{JsonNode.Parse(failed.Content.Body)!["token"]}"] = true;
                await outbox.DropAsync(failed.Id);
            }
        }

        await using var db = NewDb();
        return await db.Set<OutboxMessage>().AnyAsync();
    }

    private MarketDb NewDb() => host.Services.GetRequiredService<IDbContextFactory<MarketDb>>().CreateDbContext();

    private async Task DropInBatchAsync(string purse, Drop drop)
    {
        var outcomes = await Client.Entities.ExecuteManyAsync([BatchCommand.For(purse, new Label([])), BatchCommand.For(purse, drop)]);
        Assert.Equal(drop.Token, outcomes[1].Value.As<string>().Reply);
    }

    private async Task<bool> HasSagaAsync(string token)
    {
        var saga = await Client.Sagas.Get<TopUp>(token).DescribeAsync();
        if (saga is { Status: SagaStatus.Compensated, Error.Code: OtherTenant }) market.Refused[token] = true;
        return !saga.IsFinal;
    }

    private async Task<bool> HasSendAsync(string token)
    {
        if (await Client.Entities.ListTimersAsync("market-noticeboard", token) is not [var send]) return false;
        if (send.Failure?.Code != OtherTenant) return true;

        market.Refused[token] = true;
        await Client.Entities.ActOnTimerAsync("market-noticeboard", token, new ActOnTimer(send.Name, TimerVerb.Cancel));
        return false;
    }
}
