namespace Actors.Subscriptions;

/// <summary>
/// An event that a subscriber could not handle. Later events of the same key wait behind it; all others continue. If it is no longer retried, it is a
/// dead letter, and an operator decides.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.FailedEvent")]
public sealed record FailedEvent
{
    /// <summary>Begins an error that continues with a status, and then with the webhook's own text.</summary>
    internal const string WebhookAnswered = "The webhook answered";

    /// <summary>The event's id.</summary>
    [Id(0)]
    public required Guid Id { get; init; }

    /// <summary>The kind of record, such as "entity/stock".</summary>
    [Id(1)]
    public required string Kind { get; init; }

    /// <summary>The record's key.</summary>
    [Id(2)]
    public required string Key { get; init; }

    /// <summary>The event's type.</summary>
    [Id(3)]
    public required string Type { get; init; }

    /// <summary>When the event was committed.</summary>
    [Id(4)]
    public required DateTimeOffset At { get; init; }

    /// <summary>What went wrong in the last attempt.</summary>
    [Id(5)]
    public required string Error { get; init; }

    /// <summary>How often the event was tried, without attempts that failed because a service was unavailable.</summary>
    [Id(6)]
    public required int Attempts { get; init; }

    /// <summary>When it is retried. Null: it is a dead letter.</summary>
    [Id(7)]
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>The number of later events of the same key that wait behind it.</summary>
    [Id(8)]
    public long Waiting { get; init; }

    /// <summary>The last of them; null if there are none.</summary>
    [Id(9)]
    public Guid? LastWaiting { get; init; }

    /// <summary>The cursor after which the key continues: before the event, or after it if it was skipped.</summary>
    [Id(10)]
    public required string After { get; init; }

    /// <summary>The cursor after the event.</summary>
    [Id(11)]
    public required string Cursor { get; init; }

    /// <summary>Rises with each action of an operator. A subscriber's report from before the action does not overwrite it.</summary>
    [Id(12)]
    public int Revision { get; init; }

    /// <summary>False for the backlog of a key that is only slow. Lanes store it in the same form.</summary>
    internal bool HasFailed => Error.Length > 0 || Attempts > 0;

    /// <summary>Whether the event itself was delivered or skipped, and only those behind it are left.</summary>
    internal bool IsPassed => After == Cursor;

    internal Guid LastId => LastWaiting ?? Id;

    internal long Undelivered => IsPassed ? Waiting : Waiting + 1;

    /// <summary>The error without any text of a handler or a service, which can quote the event or the address.</summary>
    internal static string Summarize(string error)
    {
        if (error == SubscriptionRules.EventsLost) return error;

        var statusEnd = WebhookAnswered.Length + " 500.".Length;
        var hasStatus = error.Length >= statusEnd && error.StartsWith(WebhookAnswered, StringComparison.Ordinal);
        return hasStatus ? error[..statusEnd] : "The attempt has failed. The right to read the subscription gets why.";
    }

    /// <summary>Whether both belong to the same record.</summary>
    public bool HasKeyOf(FailedEvent other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Key == other.Key && Kind == other.Kind;
    }
}
