using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Feed;
using Actors.Outbound;

namespace Actors.Subscriptions;

/// <summary>
/// Posts events as CloudEvents 1.0 in structured mode: everything is in the body, and so covered by the signature. In binary mode, the type and the
/// subject would be headers, which Standard Webhooks does not sign.
/// </summary>
internal sealed class WebhookSender(OutboundCaller caller, SigningKeys keys) : IWebhookSender
{
    public async Task<OutboundReply> SendAsync(string subscription, Destination to, IReadOnlyList<FeedEvent> events, CancellationToken cancellationToken)
    {
        if (keys.Missing is { } missing) return new OutboundReply(0, missing.Detail) { IsOutage = true };
        var all = events.Select(CloudEventOf).ToList();
        var body = to.Batch is null ? ActorsJson.Write(all[0]) : ActorsJson.Write(all);

        var id = all is [var only] ? only.Id : IdOf(all, body);
        using var content = new StringContent(body, Encoding.UTF8, to.Batch is null ? "application/cloudevents+json" : "application/cloudevents-batch+json");
        using var request = new HttpRequestMessage(HttpMethod.Post, to.Webhook) { Content = content };
        request.Headers.Add("Idempotency-Key", id);
        foreach (var (name, value) in to.Headers ?? []) request.Headers.TryAddWithoutValidation(name, value);
        keys.Sign(request, ReceiverOf(subscription, to.KeySalt), id, body);
        return await caller.SendAsync(request, to.Timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Names the receiver from which a signing key is derived.</summary>
    internal static string ReceiverOf(string subscription, string? salt) => salt is null ? subscription : $"{subscription}/{salt}";

    private static CloudEvent CloudEventOf(FeedEvent one)
    {
        var data = JsonElement.Parse(SecretJson.Hide(one.Data));
        return new("1.0", $"{one.Id}", one.Kind, one.Type, one.Key, one.At, "application/json", one.By, data)
        {
            Traceparent = one.TraceParent,
        };
    }

    /// <summary>A batch with other events must not be taken for a repeat. Traces do not count, because a repeat can lack them.</summary>
    private static string IdOf(List<CloudEvent> batch, string body)
    {
        var isTraced = batch.Exists(static one => one.Traceparent is not null);
        var untraced = isTraced ? ActorsJson.Write(batch.ConvertAll(static one => one with { Traceparent = null })) : body;
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(untraced)).AsSpan(0, 16));
    }

    /// <summary>The members have the names of the specification. "by" and "traceparent" are extensions.</summary>
    private sealed record CloudEvent(
        string Specversion,
        string Id,
        string Source,
        string Type,
        string Subject,
        DateTimeOffset Time,
        string Datacontenttype,
        string? By,
        JsonElement Data)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Traceparent { get; init; }
    }
}
