using System.Text.Json;
using Actors.Records;
using Actors.Storage;
using Actors.Subscriptions;

namespace Actors.Streams;

/// <summary>The decisions of a published stream, as pure functions.</summary>
internal static class StreamMachine
{
    /// <summary>When the record of a stream without new events is removed. The events stay, and later versions are still higher.</summary>
    internal static readonly TimeSpan IdleMax = TimeSpan.FromDays(1);

    /// <summary>Events are purged some time after they have expired.</summary>
    private static readonly TimeSpan EnvelopeMargin = TimeSpan.FromDays(1);

    internal static Decision<StreamState, long> Publish(
        RecordImage<StreamState> image, PublishEvents command, Moment now, TimeSpan eventRetention)
    {
        // An event stays for its retention, or for a subscription that has not handled it.
        var retention = new[] { eventRetention, SubscriptionRules.RetentionMax }.Max() + EnvelopeMargin;
        var events = command.Events.Select(one => new RecordEvent(one.Type, JsonSerializer.Deserialize<JsonElement>(one.Data)) { Id = one.Id });
        var envelopes = command.Events
            .Where(one => one.Envelope is not null)
            .Select(one => new NewReceipt(PublishedEvent.EnvelopeId(one.Id), Guid.Empty, one.Envelope!, retention));
        var due = image.Exists ? DueChange.Keep : DueChange.In(IdleMax);
        return Decide.Write(new StreamState(now.Utc), image.VersionAfter(), [.. events], due) with { Bars = [.. envelopes] };
    }

    internal static Decision<StreamState, bool> Wake(RecordImage<StreamState> image, Moment now)
    {
        if (image.State is not { } state) return Decide.Keep<StreamState, bool>(false);
        var left = state.PublishedAt + IdleMax - now.Utc;
        return left <= TimeSpan.Zero ? Decide.Remove<StreamState, bool>(true) : Decide.Write(state, false, [], DueChange.In(left));
    }
}
