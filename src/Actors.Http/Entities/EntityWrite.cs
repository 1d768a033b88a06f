using Actors.Commands;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using static Actors.ActorsErrorCode;

namespace Actors.Entities;

/// <summary>The headers of a request that changes an entity.</summary>
internal sealed record EntityWrite(string? Key, EntityTags? Match, bool Creates, Fence? Fence) : IRequestParameter<EntityWrite>
{
    /// <summary>The refusals that these headers can lead to.</summary>
    internal static readonly ActorsErrorCode[] Problems =
        [CommandRefused, AlreadyUndone, TooManyFences, PreconditionFailed, StaleFencingToken, RequestIdReused, Purged];

    public static EntityWrite Read(HttpRequest request, string name)
    {
        var match = RequestHeaders.Tags(request, "If-Match");
        var none = RequestHeaders.Tags(request, "If-None-Match");
        if (match is not null && none is not null) throw RequestHeaders.Refuse("'If-Match' and 'If-None-Match' cannot be combined. Send one of them.");
        if (none is { Any: false })
        {
            throw RequestHeaders.Refuse("Only 'If-None-Match: *' is supported here. It creates the entity only if it does not exist.");
        }

        return new EntityWrite(RequestHeaders.IdempotencyKey(request), match, none is not null, FenceHeader.Read(request));
    }

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        .. IdempotencyKey.Describe(name),
        .. IfMatch.Describe(name),
        ParameterDescription.Header("If-None-Match", "'*' creates the entity, but does not change one that exists."),
        ParameterDescription.Header(FenceHeader.Name, "A fencing token and the lock that it belongs to, such as 17;lock=\"report\". Older tokens are refused."),
    ];

    internal async ValueTask<ExecuteOptions> ToOptionsAsync(ActorsClient actors, string type, string id, CancellationToken cancellationToken)
    {
        return new ExecuteOptions
        {
            RequestId = Key,
            AtMostOnce = Key is null,
            IfVersion = Creates ? 0 : Match is null ? null : await Match.ForWriteAsync(ReadAsync).ConfigureAwait(false),
            IfExists = Match is { Any: true },
            Fence = Fence,
        };

        async Task<long?> ReadAsync() => (await actors.Entities.DescribeAsync(type, id, cancellationToken).ConfigureAwait(false))?.Version;
    }
}
