using Actors.Calls;
using Actors.Records;
using Microsoft.AspNetCore.Http;

namespace Actors.Requests;

/// <summary>The versions that the caller expects: <c>If-Match</c>.</summary>
internal sealed record IfMatch(EntityTags? Tags) : IRequestParameter<IfMatch>
{
    private const int PutAttemptsMax = 5;

    public static IfMatch Read(HttpRequest request, string name) => new(RequestHeaders.Tags(request, "If-Match"));

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Header(
            "If-Match", "The expected version, in double quotes. If the current version differs, nothing is changed."),
    ];

    /// <summary>Executes a write that would create what is absent. It gets the version to expect, or null without a condition.</summary>
    /// <exception cref="RefusedException">The header is *, and there is nothing to replace.</exception>
    internal async Task<T> PutAsync<T>(Func<Task<long?>> readVersion, Func<long?, Task<T>> put)
    {
        if (Tags is null) return await put(null).ConfigureAwait(false);
        if (!Tags.Any) return await put(await Tags.ForWriteAsync(readVersion).ConfigureAwait(false)).ConfigureAwait(false);

        const string Absent = "'If-Match: *' only replaces, and there is nothing to replace. Leave it out to create something new.";
        for (var attempt = 1; ; attempt++)
        {
            var current = await readVersion().ConfigureAwait(false)
                ?? throw new RefusedException(new Refusal(ActorsErrorCode.PreconditionFailed, Absent));
            try
            {
                return await put(current).ConfigureAwait(false);
            }
            catch (ActorsException exception) when (exception.Code == ActorsErrorCode.PreconditionFailed && attempt < PutAttemptsMax)
            {
                // Another caller has changed or deleted it since the read. Any version would do.
            }
        }
    }

    /// <summary>Deletes a schedule or a subscription that has one of the versions. The header must be present.</summary>
    /// <exception cref="RefusedException">It has another version, or does not exist.</exception>
    internal async Task DeleteAsync(GrainCalls calls, string kind, string name, long? current, CancellationToken cancellationToken)
    {
        var record = calls.Grain<IVersionedGrain>(kind, name);
        var isGone = current is { } version && Tags!.Contains(version)
            && await calls.InvokeAsync(attempt => record.DeleteIfAsync(version, attempt), repeatable: true, cancellationToken)
                .ConfigureAwait(false);
        if (isGone) return;

        var detail = $"The {kind} does not exist, or has another version than 'If-Match' names. Nothing was deleted. Read it again.";
        throw new RefusedException(new Refusal(ActorsErrorCode.PreconditionFailed, detail));
    }
}
