using System.Text;
using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>The limits of a write. They are checked before it joins a batch, so that it cannot harm other writes.</summary>
internal static class WriteRules
{
    internal const int RequestIdLengthMax = 512;
    private const int FacetLengthMax = 512;

    // The row of a job's key has those of two runs, each with 16 of its own and 8 of its context.
    private const int TagsMax = 48;

    // More than any use needs, and within the range of every database's calendar.
    private static readonly TimeSpan FarthestMax = TimeSpan.FromDays(36_500);

    internal static void Check(RecordWrite write)
    {
        if (write.Key.Kind is null) throw new ArgumentException("The write has no key. Create one with RecordKey.Create.", nameof(write));
        var wrong = ValidateRow(write) ?? ValidateFacets(write);
        if (wrong is null && !write.Receipts.IsEmpty) wrong = ValidateReceipts(write);
        if (wrong is null && !write.Events.IsEmpty) wrong = ValidateEvents(write);
        if (wrong is not null) throw new ArgumentException($"The write for '{write.Key}' cannot be stored: {wrong}.", nameof(write));
    }

    private static string? ValidateRow(RecordWrite write)
    {
        if (write.Action is not (WriteAction.Insert or WriteAction.Update or WriteAction.Delete)) return $"the action '{write.Action}' is unknown";
        if (write.VersionStep < 1) return $"the version step is {write.VersionStep}, but must be at least 1";
        if (write.ExpectedVersion < 0) return $"the expected version is {write.ExpectedVersion}, but must be at least 0";
        if (write.ExpectedVersion > long.MaxValue - write.VersionStep) return "the version has reached its maximum";
        var bytes = write.State.Length > RecordWrite.StateBytesMax ? write.State.Length : Encoding.UTF8.GetByteCount(write.State);
        if (bytes > RecordWrite.StateBytesMax) return $"the state has {bytes} bytes, but the maximum is {RecordWrite.StateBytesMax}";
        return ValidateText(write.State, "state");
    }

    private static string? ValidateFacets(RecordWrite write)
    {
        if (write.Due.After > FarthestMax) return $"it is due in {write.Due.After}, but the maximum is {FarthestMax.TotalDays} days";
        if (write.Tags.Length > TagsMax && CountTagsOfUser(write) > TagsMax)
        {
            return $"it has {write.Tags.Length} tags, but the maximum is {TagsMax}";
        }

        var wrong = ValidateFacet(write.Status, "status");
        if (write.Place?.Lane is { } lane) wrong ??= ValidateLane(lane);
        foreach (var tag in write.Tags) wrong ??= ValidateFacet(tag, "tag", EntryTags.IsEntry(tag) ? EntryTags.LengthMax : FacetLengthMax);
        return wrong;
    }

    private static string? ValidateLane(string lane)
    {
        var bytes = Encoding.UTF8.GetByteCount(lane);
        if (bytes > QueuePlace.LaneBytesMax) return $"the lane has {bytes} bytes, but the maximum is {QueuePlace.LaneBytesMax}";
        return ValidateText(lane, "lane");
    }

    private static int CountTagsOfUser(RecordWrite write)
    {
        var kind = StoredKind.Of(write.Key.Kind);
        var hasOwner = kind.OwnerTag is not null && write.Tags.Any(OwnerTags.IsOwner);
        return write.Tags.Count(tag => !EntryTags.IsEntry(tag) && tag != kind.ExtraTag) - (hasOwner ? 1 : 0);
    }

    private static string? ValidateReceipts(RecordWrite write)
    {
        foreach (var receipt in write.Receipts)
        {
            if (receipt.RequestId.Length is 0 or > RequestIdLengthMax) return $"a request id must have 1 to {RequestIdLengthMax} characters";
            if ((ValidateText(receipt.RequestId, "request id") ?? ValidateText(receipt.Reply, "reply")) is { } wrong) return wrong;
            if (receipt.Retention <= TimeSpan.Zero || receipt.Retention > FarthestMax)
            {
                return $"the retention of a receipt is {receipt.Retention}, but must be above 0 and at most {FarthestMax.TotalDays} days";
            }
        }

        var repeats = write.Receipts.Length > 1
            && write.Receipts.Select(receipt => receipt.RequestId).Distinct(StringComparer.Ordinal).Count() < write.Receipts.Length;
        return repeats ? "two of its receipts have the same request id" : null;
    }

    private static string? ValidateEvents(RecordWrite write)
    {
        string? wrong = null;
        foreach (var @event in write.Events)
        {
            wrong ??= ValidateFacet(@event.Type, "event type")
                ?? ValidateText(@event.Data, "event")
                ?? ValidateText(@event.By, "cause of an event")
                ?? ValidateText(@event.Metadata ?? "", "metadata of an event");
        }

        return wrong;
    }

    private static string? ValidateFacet(string text, string what, int lengthMax = FacetLengthMax) => text.Length > lengthMax
        ? $"the {what} has {text.Length} characters, but the maximum is {lengthMax}"
        : ValidateText(text, what);

    private static string? ValidateText(string text, string what)
        => StoredText.CanBeKept(text) ? null : $"the {what} contains a NUL character or a lone surrogate";

    /// <summary>Returns the approximate size of a write in characters, to limit the size of batches.</summary>
    internal static int Size(RecordWrite write)
    {
        var size = write.State.Length + 200;
        foreach (var @event in write.Events) size += @event.Length;
        foreach (var receipt in write.Receipts) size += receipt.Reply.Length;
        return size;
    }
}
