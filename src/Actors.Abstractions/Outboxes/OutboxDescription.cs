namespace Actors.Outboxes;

/// <summary>An outbox that needs attention.</summary>
/// <param name="Name">The names of the application and the context, such as <c>Orders.OrdersDb</c>.</param>
/// <param name="IsAnswering">False if no process has answered. The failures then have the last known count, and no messages.</param>
/// <param name="ReportedAt">When a process last reported failed messages.</param>
/// <param name="Failures">Its failed messages.</param>
[GenerateSerializer, Immutable, Alias("Actors.Outboxes.OutboxDescription")]
internal sealed record OutboxDescription(
    [property: Id(0)] string Name,
    [property: Id(1)] bool IsAnswering,
    [property: Id(2)] DateTimeOffset ReportedAt,
    [property: Id(3)] OutboxFailures Failures);

/// <summary>The failed messages of an outbox.</summary>
/// <param name="Count">How many there are.</param>
/// <param name="Oldest">Up to <see cref="ListedMax"/> of them, oldest first.</param>
[GenerateSerializer, Immutable, Alias("Actors.Outboxes.OutboxFailures")]
internal sealed record OutboxFailures([property: Id(0)] long Count, [property: Id(1)] FailedMessage[] Oldest)
{
    internal const int ListedMax = 100;

    [Id(2)]
    private readonly string[]? _unreadable;

    /// <summary>What cannot be read, such as "the database of the tenant 'acme'". Its failed messages are not listed.</summary>
    public string[] Unreadable
    {
        get => _unreadable ?? [];
        init => _unreadable = value;
    }

    internal bool NeedsAttention => Count > 0 || Unreadable.Length > 0;
}

/// <summary>A message whose last attempt has failed. Its body never leaves the application.</summary>
/// <param name="Id">Identifies it.</param>
/// <param name="Target">The saga or entity.</param>
/// <param name="Name">The command or signal. Empty for a start.</param>
/// <param name="Attempts">How many attempts have failed.</param>
/// <param name="Code">Why the last one has.</param>
/// <param name="Detail">The same as a sentence. It can quote users' data.</param>
[GenerateSerializer, Immutable, Alias("Actors.Outboxes.FailedMessage")]
internal sealed record FailedMessage(
    [property: Id(0)] Guid Id,
    [property: Id(1)] string Target,
    [property: Id(2)] string Name,
    [property: Id(3)] int Attempts,
    [property: Id(4)] string Code,
    [property: Id(5)] string? Detail)
{
    /// <summary>The only tenant that has its database, or null.</summary>
    [Id(6)]
    public string? Tenant { get; init; }

    /// <summary>The context of its sender; null if that was empty.</summary>
    [Id(7)]
    public ActorsContext? Context { get; init; }
}
