using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>What only a job with a key stores. The rest of its row is its current run.</summary>
internal sealed record KeyState
{
    /// <summary>Rises whenever the row gets another run, also by a replacement.</summary>
    public required long Run { get; init; }

    /// <summary>When the current run was enqueued. The row keeps the start time of its first run, by which lists are ordered.</summary>
    public required DateTimeOffset EnqueuedAt { get; init; }

    /// <summary>Whether the current run has ever had a driver. It may have read its data, so it serves no later enqueue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasBegun { get; init; }

    /// <summary>The run that follows the current one, or null.</summary>
    public WaitingRun? Next { get; init; }
}

/// <summary>All that an enqueue gives to a run.</summary>
internal sealed record WaitingRun
{
    public required JsonText Input { get; init; }

    public required string InputHash { get; init; }

    /// <summary>The random number in the run's idempotency key.</summary>
    public required long Nonce { get; init; }

    public required DateTimeOffset EnqueuedAt { get; init; }

    public required DateTimeOffset DueAt { get; init; }

    /// <summary>The row's version at the enqueue, which tells whether the store was restored since.</summary>
    public required long Version { get; init; }

    public Metadata? Metadata { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>The caller's name, or null.</summary>
    public string? By { get; init; }

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;

    internal static WaitingRun Of(ReadStart start, DecisionContext context)
    {
        var (request, origin, now) = (start.Request, start.Origin, context.Now);
        return new WaitingRun
        {
            Input = new JsonText(request.Input),
            InputHash = start.InputHash,
            Nonce = origin.Nonce,
            EnqueuedAt = now.Utc,
            DueAt = request.DueAt ?? now.Utc,
            Version = context.Image.VersionAfter(),
            Metadata = Metadata.Of(origin.Trace, origin.Context),
            Tags = [.. request.Tags.Union(origin.Context?.Tags ?? [])],
            By = origin.By,
        };
    }
}
