using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Entities;

/// <summary>A timer in the record of its entity.</summary>
internal record StoredTimer
{
    /// <summary>Enough for a failure without its message.</summary>
    internal const int FailureBytes = 200;

    public required string Name { get; init; }

    /// <summary>The command's name.</summary>
    public required string Command { get; init; }

    /// <summary>The command as JSON text, with its secrets marked.</summary>
    public required string Body { get; init; }

    public required DateTimeOffset DueAt { get; init; }

    public TimerFailure? Failure { get; init; }

    /// <summary>The trace and the context of the command whose handler has made it, or null.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>Where 0.5.0 has stored the trace.</summary>
    [JsonPropertyName("trace")]
    public string? EarlierTrace { get; init; }

    internal string? Trace => Metadata?.Trace ?? EarlierTrace;

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;

    /// <summary>When the timer fires next.</summary>
    internal DateTimeOffset NextAt => Failure?.RetryAt ?? DueAt;

    /// <summary>Returns an event about what became of it. That has its context, whoever has found it due.</summary>
    internal RecordEvent EventOf(string type, object data) => new(type, data, IsDue: true) { Metadata = Metadata.Of(trace: null, Context) };

    internal virtual TimerDescription Describe()
        => new() { Name = Name, Command = Command, Body = RequestJson.WithoutList(Body), DueAt = DueAt, Failure = Failure };
}
