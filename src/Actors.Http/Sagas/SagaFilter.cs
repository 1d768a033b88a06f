using Actors.Input;
using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Sagas;

/// <summary>The conditions in the query by which sagas are listed, counted, and chosen for an action.</summary>
internal sealed record SagaFilter(ListSagas Request) : IRequestParameter<SagaFilter>
{
    public static SagaFilter Read(HttpRequest request, string name)
    {
        var definition = Text(request, "definition");
        if (definition is not null && Names.ValidateType("saga definition's name", definition) is { } wrong) throw new RefusedException(wrong);
        var filter = new ListSagas
        {
            Definition = definition,
            Statuses = [.. QueryWords<SagaStatus>.Read(request, "status").Values.Distinct()],
            Step = Text(request, "step"),
            Code = Text(request, "code"),
            Tag = Text(request, "tag"),
            IsRetrying = QueryFlag.Read(request, "retrying").IsSet,
            StartedFrom = Time(request, "startedFrom"),
            StartedBefore = Time(request, "startedBefore"),
            AsOf = AsOf.Read(request),
        };
        return new SagaFilter(request.Query.TryGetValue("prefix", out var prefix) ? filter with { Prefix = prefix.ToString() } : filter);
    }

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Query<string>("definition", "The name of the definition."),
        ParameterDescription.Query<string>("prefix", "The beginning of the id."),
        .. QueryWords<SagaStatus>.Describe("status"),
        ParameterDescription.Query<string>("step", "The current step."),
        ParameterDescription.Query<string>("code", "The code of the error."),
        ParameterDescription.Query<string>("tag", "A tag that the saga was started with."),
        .. QueryFlag.Describe("retrying"),
        ParameterDescription.Query<string>("startedFrom", "Only sagas that were started at this time (RFC 3339) or later."),
        ParameterDescription.Query<string>("startedBefore", "Only sagas that were started before this time (RFC 3339)."),
        AsOf.Parameter,
    ];

    internal static string? Text(HttpRequest request, string name) => request.Query[name] switch
    {
        [] => null,
        [{ Length: > 0 } text] => text,
        _ => throw RequestHeaders.Refuse($"'{name}' is empty or repeated. Give it one value or leave it out."),
    };

    private static DateTimeOffset? Time(HttpRequest request, string name)
    {
        if (Text(request, name) is not { } text) return null;

        return TimeInput.TryRead(text, out var time, out var fault) ? time : throw RequestHeaders.Refuse($"'{name}' is not valid. {fault}");
    }
}
