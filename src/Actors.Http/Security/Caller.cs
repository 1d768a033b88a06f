using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>Who sends a request.</summary>
/// <param name="Name">The name, which is shown with what they do.</param>
/// <param name="Rights">What they may do.</param>
/// <param name="ExpiresAt">When their credentials end; null if they do not.</param>
/// <param name="TokenId">The id of their token, if it is one of ours.</param>
/// <param name="TokenParents">The number of tokens with which it was created, one after the other.</param>
internal sealed record Caller(string Name, IReadOnlyList<Right> Rights, DateTimeOffset? ExpiresAt = null, string? TokenId = null, int TokenParents = 0)
{
    private static readonly object Item = new();

    /// <summary>Everyone, if callers are not identified.</summary>
    internal static Caller Anyone { get; } = new("anyone", Right.Everything);

    /// <summary>Whether the host's own login has identified them.</summary>
    internal bool IsHostUser { get; init; }

    internal bool Can(Need need) => Rights.Any(right => right.Covers(need));

    /// <summary>Whether the caller may send a request, although a list may then have only a part of its items.</summary>
    internal bool MayAsk(Need need) => Can(need) || (need.NarrowsTo is { } area && Rights.Any(right => right.Reaches(area, "")));

    /// <summary>Whether the list of types, definitions or classes that the request asks for may show this one.</summary>
    internal static bool MayList(HttpContext context, string type)
    {
        if (Can(context, Verb.See)) return true;
        var area = Need.Of(OperationName.Of(context), context.Request)?.NarrowsTo;
        return area is not null && Of(context).Rights.Any(right => right.Reaches(area, $"{type}/"));
    }

    internal static Caller Of(HttpContext context) => context.Items[Item] as Caller ?? Anyone;

    /// <summary>Whether the caller may also do this with what the request is about.</summary>
    internal static bool Can(HttpContext context, Verb verb)
        => Of(context) is var caller && (caller == Anyone
            || (Need.Of(OperationName.Of(context), context.Request) is { } need && caller.Can(need.ToWhole() with { Verb = verb })));

    /// <summary>Makes this the caller of the request, and of everything that it causes.</summary>
    /// <param name="context">The request.</param>
    /// <param name="need">What it needs; null if everyone may send it.</param>
    internal void Enter(HttpContext context, Need? need)
    {
        context.Items[Item] = this;
        new CalledBy(Name, need is { IsForAnyName: false } && Can(need with { Verb = Verb.Operate })).Enter();
    }
}
