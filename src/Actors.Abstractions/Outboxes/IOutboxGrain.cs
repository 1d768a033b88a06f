namespace Actors.Outboxes;

/// <summary>
/// Connects operators with the outboxes in applications' own databases. There is one, with the key "0".
/// </summary>
[Alias("Actors.Outboxes.IOutboxGrain")]
internal interface IOutboxGrain : IGrainWithStringKey
{
    /// <summary>Notes how many failed messages a process sees. It repeats that for as long as there are any.</summary>
    [Alias("Report")]
    Task ReportAsync(OutboxReport report, IOutboxProcess process, CancellationToken cancellationToken);

    /// <summary>Returns the outboxes that have failed messages, or had some when they last answered, by name.</summary>
    [Alias("List")]
    Task<OutboxDescription[]> ListAsync(CancellationToken cancellationToken);

    /// <summary>Retries or drops a failed message.</summary>
    [Alias("Act")]
    Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken);
}

/// <summary>The outbox of one context in one process of an application.</summary>
[Alias("Actors.Outboxes.IOutboxProcess")]
internal interface IOutboxProcess : IGrainObserver
{
    /// <summary>Returns the failed messages, or null if the database cannot be read.</summary>
    [Alias("List")]
    Task<OutboxFailures?> ListAsync(CancellationToken cancellationToken);

    /// <summary>Retries or drops a failed message.</summary>
    [Alias("Act")]
    Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken);
}

/// <summary>What a process knows about its outbox.</summary>
/// <param name="Outbox">The name, which all instances of the application share.</param>
/// <param name="Failed">The number of failed messages.</param>
/// <param name="Unreadable">The number of its tenants' databases that cannot be read.</param>
[GenerateSerializer, Immutable, Alias("Actors.Outboxes.OutboxReport")]
internal sealed record OutboxReport([property: Id(0)] string Outbox, [property: Id(1)] long Failed, [property: Id(2)] int Unreadable = 0)
{
    internal bool NeedsAttention => Failed > 0 || Unreadable > 0;
}

/// <summary>An operator's action on a failed message.</summary>
/// <param name="Outbox">The outbox's name.</param>
/// <param name="MessageId">The message.</param>
/// <param name="Verb">What to do.</param>
/// <param name="By">Who acts; null if callers are not identified.</param>
/// <param name="Reason">Why, for the application's log.</param>
[GenerateSerializer, Immutable, Alias("Actors.Outboxes.ActOnOutbox")]
internal sealed record ActOnOutbox(
    [property: Id(0)] string Outbox,
    [property: Id(1)] Guid MessageId,
    [property: Id(2)] OutboxVerb Verb,
    [property: Id(3)] string? By = null,
    [property: Id(4)] string? Reason = null);

/// <summary>What an operator can do with a failed message.</summary>
[GenerateSerializer, Alias("Actors.Outboxes.OutboxVerb")]
internal enum OutboxVerb
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>Make it due now.</summary>
    Retry = 1,

    /// <summary>Delete it.</summary>
    Drop = 2,
}

/// <summary>What became of an action.</summary>
[GenerateSerializer, Alias("Actors.Outboxes.OutboxOutcome")]
internal enum OutboxOutcome
{
    /// <summary>A process or its database has not answered. The action may have been carried out.</summary>
    Unknown = 0,

    /// <summary>It was carried out.</summary>
    Done = 1,

    /// <summary>No failed message has the id.</summary>
    NotFound = 2,

    /// <summary>No process of the outbox runs. Nothing was changed.</summary>
    NoProcess = 3,
}
