using System.Collections.Frozen;
using Actors.Requests;

namespace Actors.Security;

/// <summary>What a caller may do, such as <c>locks:write:orders.*</c>: the area, the verb, and a name or the beginning of names.</summary>
internal sealed record Right(string Area, Verb Verb, string Pattern)
{
    internal const string All = "*";

    /// <summary>The areas, which are called like the addresses of the API.</summary>
    private static readonly FrozenSet<string> Areas = new[]
    {
        All, Need.Cluster, Need.Entities, Need.Groups, Need.Locks, Need.Roles, Need.Sagas, Need.Schedules, Need.Services, Need.Sessions,
        Need.Signals, Need.Subscriptions, Need.RateLimits, Need.Outboxes,
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Everything.</summary>
    internal static IReadOnlyList<Right> Everything { get; } =
        [new(All, Verb.Write, All), new(All, Verb.Operate, All), new(All, Verb.Purge, All)];

    /// <summary>Parses a right.</summary>
    /// <exception cref="FormatException">It is invalid. The message says what is allowed.</exception>
    internal static Right Parse(string text) => TryParse(text, out var fault) ?? throw new FormatException(fault);

    /// <summary>Parses a right. Returns null if it is invalid.</summary>
    /// <param name="text">The text.</param>
    /// <param name="fault">What is wrong, and what is allowed.</param>
    internal static Right? TryParse(string text, out string? fault)
    {
        var (parts, verb) = (text.Split(':', 3), Verb.Unknown);
        if (parts is [_, var word, _]) verb = WireWords.Read<Verb>(word) ?? Verb.Unknown;
        var allowed = parts switch
        {
            { Length: < 3 } => "Write it as 'area:verb:names', such as 'locks:write:orders.*'.",
            [var area, ..] when !Areas.Contains(area) => $"The area '{area}' does not exist. Use {string.Join(", ", Areas.Order(StringComparer.Ordinal))}.",
            _ when verb == Verb.Unknown => $"The verb '{parts[1]}' does not exist. Use {WireWords.Of(typeof(Verb))}.",
            [not Need.Sagas, ..] when verb == Verb.Start => "The verb 'start' is only for the area 'sagas'.",
            [not (All or Need.Entities or Need.Sagas), ..] when verb == Verb.Purge
                => "The verb 'purge' is only for 'entities' and 'sagas'.",
            [Need.Signals, ..] when verb != Verb.Write => "The area 'signals' has only the verb 'write'.",
            [Need.Signals, _, var names] when !names.EndsWith('*') && names.Split('/').Length != 3
                => "Name the definition, the signal and the id, such as 'purchase/approval/*'.",
            _ => FaultOf(parts[2]),
        };
        fault = allowed is null ? null : $"The right '{text}' is not valid. {allowed}";
        return allowed is null ? new Right(parts[0], verb, parts[2]) : null;
    }

    private static string? FaultOf(string pattern)
    {
        var star = pattern.IndexOf('*', StringComparison.Ordinal);
        if (pattern.Length == 0 || (star >= 0 && star < pattern.Length - 1)) return "End it with a name, with the beginning of names and '*', or with '*' for all.";

        // 'orders*' would also be 'orders-secret'.
        return star > 0 && char.IsLetterOrDigit(pattern[star - 1])
            ? $"'*' cannot follow a letter or digit. Use '{pattern[..star]}' for this name, or '{pattern[..star]}.*' for all that begin with '{pattern[..star]}.'."
            : null;
    }

    /// <summary>Whether it allows what a request needs.</summary>
    internal bool Covers(Need need)
    {
        if (Area != need.Area) need = need.ToWhole();
        if (Area != All && Area != need.Area) return false;
        if (!Includes(Verb, need.Verb)) return false;
        if (need.IsForAnyName) return true;
        if (Pattern[^1] == '*') return need.Names.StartsWith(Pattern[..^1], StringComparison.Ordinal);
        return !need.IsPrefix && need.Names == Pattern;
    }

    /// <summary>Whether it allows everything that another right does.</summary>
    internal bool Covers(Right other) => (Area == All || other.Area != All)
        && Covers(new Need(other.Area, other.Verb, other.Pattern.TrimEnd('*'), IsPrefix: other.Pattern[^1] == '*'));

    /// <summary>Whether it allows anything with at least one name of an area that has this beginning.</summary>
    internal bool Reaches(string area, string prefix)
    {
        if (Area != All && Area != area) return false;
        if (Pattern.StartsWith(prefix, StringComparison.Ordinal)) return true;
        return Pattern[^1] == '*' && prefix.StartsWith(Pattern[..^1], StringComparison.Ordinal);
    }

    public override string ToString() => $"{Area}:{WireNames.Of(Verb)}:{Pattern}";

    /// <summary>All verbs include 'see'. Only 'write' includes more, so operators do not read contents.</summary>
    private static bool Includes(Verb granted, Verb needed) => granted == needed
        || needed == Verb.See
        || (granted == Verb.Write && needed is Verb.Read or Verb.Start);
}

/// <summary>What is done with something.</summary>
internal enum Verb
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>See that it is there, and how it is.</summary>
    See = 1,

    /// <summary>Read what it contains.</summary>
    Read = 2,

    /// <summary>Use it: acquire a lock, send a command, start a saga.</summary>
    Write = 3,

    /// <summary>Act on what others use: break a lock, cancel a saga.</summary>
    Operate = 4,

    /// <summary>Start a saga, without sending its signals or reading it.</summary>
    Start = 5,

    /// <summary>Erase an entity or a saga. No other verb includes it.</summary>
    Purge = 6,
}
