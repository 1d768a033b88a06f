using System.Collections.Immutable;
using System.Globalization;

namespace Actors;

/// <summary>
/// Why a request was refused. Nothing was changed. It is a value and not an exception because a refusal is a normal reply.
/// </summary>
/// <param name="Code">The kind of refusal.</param>
/// <param name="Detail">A message that says what is wrong, what is allowed and what to do.</param>
[GenerateSerializer, Immutable, Alias("Actors.Refusal")]
public sealed record Refusal([property: Id(0)] ActorsErrorCode Code, [property: Id(1)] string Detail)
{
    /// <summary>
    /// The entity's own code in kebab case if <see cref="Code"/> is <see cref="ActorsErrorCode.CommandRefused"/>; else null.
    /// </summary>
    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>Values that a program can use, such as "fencingToken" or "retryAfterSeconds".</summary>
    [Id(3)]
    public ImmutableDictionary<string, string> Facts { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>What the application's code has thrown. It can quote any data, so the HTTP API does not show it to the caller.</summary>
    [Id(4)]
    internal string? Cause { get; init; }

    /// <summary>The exception of the application's code that has led to the refusal, for the log. It never leaves its process.</summary>
    [field: NonSerialized]
    internal Exception? Thrown { get; init; }

    /// <summary>The detail for the application's own code, and for its operators.</summary>
    internal string Explanation => Cause is null ? Detail : $"{Cause} {Detail}";

    /// <summary>Returns the refusal with one more fact.</summary>
    public Refusal With(string fact, string value) => this with { Facts = Facts.SetItem(fact, value) };

    /// <inheritdoc cref="With(string, string)"/>
    public Refusal With(string fact, long value) => With(fact, value.ToString(CultureInfo.InvariantCulture));
}
