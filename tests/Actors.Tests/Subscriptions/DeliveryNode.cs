using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using Actors.Tests.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>A node that delivers the events of notes. A subscription selects the keys that begin with its name.</summary>
public sealed class DeliveryNode : IAsyncLifetime
{
    internal ActorsTestHost Host { get; private set; } = null!;

    internal GrainCallLog Calls { get; } = new();

    public async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Note>().AddEntity<Copy>().AddEntity<Tickets.Ticket>().AddSaga<ArchiveNote>(),
        silo =>
        {
            silo.Services.AddSingleton<IIncomingGrainCallFilter>(Calls);
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Configuration["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
            silo.Configuration["Actors:Outbound:SigningKeys:1"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        });

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    internal static object Webhook(Receiver receiver) => new { webhook = new { url = receiver.Address } };

    internal static object Notes(string prefix) => new { kind = "entity/note", prefix };

    internal static List<string> KeysOfOneLane(string prefix, int count)
    {
        var lane = SlotRange.Split(SubscriptionRules.Lanes)[0];
        return [.. Enumerable.Range(0, 10_000).Select(i => $"{prefix}{i}").Where(key => lane.Contains(Slots.Of(key))).Take(count)];
    }

    internal static string KeyOf(Received request) => JsonElement.Parse(request.Body).GetProperty("subject").GetString()!;

    internal static Task ReceivedAsync(Receiver receiver, IEnumerable<string> keys)
        => Eventually.HoldsAsync(() => !keys.Except(receiver.Requests.Select(KeyOf)).Any(), "the events of all keys have arrived");

    internal Task<JsonElement> SubscribeAsync(string name, object to, int attempts = 10)
        => PutAsync(name, new { events = Notes(name), to, attempts, timeoutSeconds = 600 });

    internal async Task<JsonElement> PutAsync(string name, object body, bool succeeds = true)
    {
        using var reply = await Host.Http.PutAsJsonAsync($"/v1/subscriptions/{name}", body, Cancel);
        var text = await reply.Content.ReadAsStringAsync(Cancel);
        Assert.True(reply.IsSuccessStatusCode == succeeds, text);
        return JsonElement.Parse(text);
    }

    internal async Task WriteAsync(params IEnumerable<string> keys)
    {
        foreach (var key in keys) await Host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(1), cancellationToken: Cancel);
    }

    /// <summary>Creates a subscriber, as a host does before it starts any of its services.</summary>
    internal SubscriberService CreateSubscriber(string name, SubscriberOptions options, Func<EventContext, Task> handle)
    {
        options.KeyPrefix = name;
        options.Check(name);
        var settings = options.ToSettings(name, inBatches: false);
        return new SubscriberService(settings, options, typeof(DeliveryNode), (_, events, _) => handle(events[0]), Host.Services);
    }

    internal Task<SubscriptionDescription> ActAsync(string name, SubscriptionVerb verb, string? requestId = null)
        => Host.Client.Subscriptions.ActAsync(name, new ActOnSubscription { Verb = verb, RequestId = requestId }, Cancel);

    internal async Task<SubscriptionDescription> DescribeAsync(string name)
        => (await Host.Client.Subscriptions.DescribeAsync(name, Cancel))!;

    internal Task<SubscriptionDescription> UntilAsync(string name, Func<SubscriptionDescription, bool> condition)
        => Eventually.ReadAsync(() => DescribeAsync(name), condition, $"'{name}' has the expected state");
}
