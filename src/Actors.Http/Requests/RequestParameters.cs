using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;

namespace Actors.Requests;

/// <summary>
/// A handler's parameter that reads itself from headers or the query, and describes itself in the OpenAPI document. A value that cannot be
/// read is refused, never ignored.
/// </summary>
internal interface IRequestParameter<TSelf> : IBindableFromHttpContext<TSelf>, IEndpointParameterMetadataProvider
    where TSelf : class, IRequestParameter<TSelf>
{
    /// <summary>Reads the value. <paramref name="name"/> is the name of the handler's parameter.</summary>
    /// <exception cref="RefusedException">The value is not valid.</exception>
    static abstract TSelf Read(HttpRequest request, string name);

    static abstract IEnumerable<ParameterDescription> Describe(string name);

    static ValueTask<TSelf?> IBindableFromHttpContext<TSelf>.BindAsync(HttpContext context, ParameterInfo parameter)
        => new(TSelf.Read(context.Request, parameter.Name!));

    static void IEndpointParameterMetadataProvider.PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder)
    {
        foreach (var description in TSelf.Describe(parameter.Name!)) builder.Metadata.Add(description);
    }
}

/// <summary>A header or query parameter in the OpenAPI document. Query parameters that no endpoint declares are refused.</summary>
internal sealed record ParameterDescription(string Name, bool IsQuery, string Description, Type Type)
{
    internal static ParameterDescription Header(string name, string description) => new(name, IsQuery: false, description, typeof(string));

    internal static ParameterDescription Query<T>(string name, string description) => new(name, IsQuery: true, description, typeof(T));
}

/// <summary>The maximum time that the caller is prepared to wait: <c>Prefer: wait=N</c>.</summary>
internal sealed record Wait(TimeSpan Time) : IRequestParameter<Wait>
{
    public static Wait Read(HttpRequest request, string name) => new(RequestHeaders.Wait(request));

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Header(
            "Prefer", $"'wait=N' waits for up to N seconds, but at most {RequestHeaders.AnsweredSecondsMax}. Default: 0."),
    ];
}

/// <summary>Names the request, so that it can be repeated safely.</summary>
internal sealed record IdempotencyKey(string? Value) : IRequestParameter<IdempotencyKey>
{
    public static IdempotencyKey Read(HttpRequest request, string name) => new(RequestHeaders.IdempotencyKey(request));

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Header("Idempotency-Key", "A unique id for the request. If the request is repeated, it is carried out once.")];
}

/// <summary>Whether a write may only create: <c>If-None-Match: *</c>.</summary>
internal sealed record IfAbsent(bool IsSet) : IRequestParameter<IfAbsent>
{
    public static IfAbsent Read(HttpRequest request, string name) => RequestHeaders.Tags(request, "If-None-Match") switch
    {
        null => new IfAbsent(IsSet: false),
        { Any: false } => throw RequestHeaders.Refuse("Only 'If-None-Match: *' is supported here. It creates, and never replaces."),
        _ when request.Headers.ContainsKey("If-Match")
            => throw RequestHeaders.Refuse("'If-Match' and 'If-None-Match' cannot be combined. Send one of them."),
        _ => new IfAbsent(IsSet: true),
    };

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Header("If-None-Match", "'*' creates it, but does not change one that exists.")];
}

/// <summary>
/// The one lease or term that an operator wants to end: <c>If-Match</c> with its number. Without the number, a later one could be ended.
/// The handler's parameter has the name of that number.
/// </summary>
internal sealed record IfMatchOne(long Value) : IRequestParameter<IfMatchOne>
{
    public static IfMatchOne Read(HttpRequest request, string name) => RequestHeaders.Tags(request, "If-Match") switch
    {
        null => throw new RefusedException(new Refusal(
            ActorsErrorCode.PreconditionRequired, $"The header 'If-Match' is missing. Send 'If-Match: \"N\"', where N is the {name} that you want to end.")),
        { Any: false, Versions: [var value] } => new IfMatchOne(value),
        _ => throw RequestHeaders.Refuse($"'If-Match' must be one number in double quotes: the {name} that you want to end."),
    };

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Header("If-Match", $"The {name} that you want to end, in double quotes.")];
}

/// <summary>The versions that the caller already has: <c>If-None-Match</c> of a read.</summary>
internal sealed record IfNoneMatch(EntityTags? Tags) : IRequestParameter<IfNoneMatch>
{
    public static IfNoneMatch Read(HttpRequest request, string name) => new(RequestHeaders.Tags(request, "If-None-Match"));

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Header("If-None-Match", "The version that you have, in double quotes. If it is still the current one, the reply is 304 without a body.")];

    /// <summary>The newest version that the caller has; null if it names none.</summary>
    /// <exception cref="RefusedException">It is *, which every version would match.</exception>
    internal long? Newest() => Tags switch
    {
        { Any: true } => throw RequestHeaders.Refuse("'If-None-Match: *' is not supported here. Send the version that you have in double quotes, such as \"7\"."),
        { Versions: { IsEmpty: false } known } => known.Max(),
        _ => null,
    };
}

/// <summary>The last server-sent event that the caller has seen.</summary>
internal sealed record LastEventId(string? Value) : IRequestParameter<LastEventId>
{
    /// <summary>Reads the id of a stream whose ids are versions.</summary>
    internal long? ToVersion()
    {
        if (Value is null) return null;
        if (long.TryParse(Value, NumberStyles.None, CultureInfo.InvariantCulture, out var version)) return version;
        throw RequestHeaders.Refuse($"'Last-Event-ID: {Value}' is not valid. Send the 'id' of an event of this stream, a whole number.");
    }

    public static LastEventId Read(HttpRequest request, string name) => new(request.Headers["Last-Event-ID"] switch
    {
        [] or [""] => null,
        [var id] => id,
        _ => throw RequestHeaders.Refuse("There is more than one 'Last-Event-ID' header. Send one."),
    });

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Header("Last-Event-ID", "The 'id' of the last event that you received. The stream continues after it.")];
}

/// <summary>Which page of a list.</summary>
internal sealed record Page(int Limit, string? Cursor) : IRequestParameter<Page>
{
    private const int LimitMax = 1000;

    public static Page Read(HttpRequest request, string name) => new(
        (int)(RequestHeaders.Number(request, "limit", 1, LimitMax) ?? 100),
        request.Query.TryGetValue("cursor", out var cursor) ? cursor.ToString() : null);

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Query<int>("limit", $"The maximum number of items to return, from 1 to {LimitMax}. Default: 100."),
        ParameterDescription.Query<string>("cursor", "The 'nextCursor' of the previous page. Omit it for the first page."),
    ];
}

/// <summary>Whether a list has the content of its items, which can be large or confidential. Null if the caller does not say.</summary>
internal sealed record View(bool? IsSummary) : IRequestParameter<View>
{
    public static View Read(HttpRequest request, string name) => new(request.Query.TryGetValue("view", out var text)
        ? text.ToString() switch
        {
            "summary" => true,
            "full" => false,
            _ => throw RequestHeaders.Refuse($"Unknown view '{text}'. Use 'summary' or 'full'."),
        }
        : null);

    public static IEnumerable<ParameterDescription> Describe(string name) =>
        [ParameterDescription.Query<string>("view", "'summary' leaves out the inputs, results and states of the items, and 'full' includes them.")];
}

/// <summary>A condition in the query, under the name of the handler's parameter.</summary>
internal sealed record QueryFlag(bool IsSet) : IRequestParameter<QueryFlag>
{
    public static QueryFlag Read(HttpRequest request, string name) => new(request.Query.TryGetValue(name, out var text)
        && (text == "true" ? true : throw RequestHeaders.Refuse($"'{name}' is '{text}'. Use 'true', or leave it out.")));

    public static IEnumerable<ParameterDescription> Describe(string name) => [ParameterDescription.Query<bool>(name, $"'true' for {name} items only.")];
}

/// <summary>A whole number in the query, under the name of the handler's parameter.</summary>
internal sealed record QueryNumber(long? Value) : IRequestParameter<QueryNumber>
{
    public static QueryNumber Read(HttpRequest request, string name) => new(RequestHeaders.Number(request, name, 0, long.MaxValue));

    public static IEnumerable<ParameterDescription> Describe(string name) => [ParameterDescription.Query<long>(name, "A whole number.")];
}

/// <summary>One of an enum's wire names in the query, under the name of the handler's parameter.</summary>
internal sealed record QueryWord<T>(T? Value) : IRequestParameter<QueryWord<T>>
    where T : struct, Enum
{
    public static QueryWord<T> Read(HttpRequest request, string name)
    {
        if (!request.Query.TryGetValue(name, out var text)) return new QueryWord<T>(default(T?));
        return new QueryWord<T>(WireWords.Read<T>(text.ToString()) ?? throw RequestHeaders.Refuse($"Unknown {name} '{text}'. Use {WireWords.Of(typeof(T))}."));
    }

    public static IEnumerable<ParameterDescription> Describe(string name) => [ParameterDescription.Query<T>(name, $"The {name} of the items.")];
}

/// <summary>Some of an enum's wire names in the query, separated by commas, under the name of the handler's parameter. Empty if there are none.</summary>
internal sealed record QueryWords<T>(ImmutableArray<T> Values) : IRequestParameter<QueryWords<T>>
    where T : struct, Enum
{
    public static QueryWords<T> Read(HttpRequest request, string name) => new(request.Query.TryGetValue(name, out var text)
        ? [.. text.ToString().Split(',').Select(word => WireWords.Read<T>(word)
            ?? throw RequestHeaders.Refuse($"Unknown {name} '{word}'. Use {WireWords.Of(typeof(T))}, or several separated by ','."))]
        : []);

    public static IEnumerable<ParameterDescription> Describe(string name) => [ParameterDescription.Query<T[]>(name, "One or several, separated by ','.")];
}

/// <summary>The wire names of an enum's values. The first value of every enum is Unknown, which is never sent.</summary>
internal static class WireWords
{
    /// <summary>For messages: 'a', 'b' or 'c'.</summary>
    internal static string Of(Type type)
    {
        var words = Enum.GetValues(type).Cast<Enum>().Skip(1).Select(value => $"'{WireNames.Of(value)}'").ToArray();
        return $"{string.Join(", ", words[..^1])} or {words[^1]}";
    }

    /// <summary>The value with this name; null if there is none.</summary>
    internal static T? Read<T>(string word)
        where T : struct, Enum
    {
        foreach (var value in Enum.GetValues<T>().Skip(1))
        {
            if (WireNames.Of(value) == word) return value;
        }

        return null;
    }
}
