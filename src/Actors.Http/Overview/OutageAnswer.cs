using Actors.Cluster;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Overview;

/// <summary>
/// Answers a request for the findings whose token cannot be checked, because the store that has it is down. The caller is unknown, so it
/// learns only what <c>/readyz</c> tells everybody.
/// </summary>
internal static class OutageAnswer
{
    private static readonly TimeSpan CheckWait = TimeSpan.FromSeconds(1);

    private static readonly Finding Down = new(
        FindingCode.DatabaseDown,
        new FindingSubject(SubjectKind.Store),
        "The store is down",
        "Check the databases and the silos. With the owner's token, the command shows more: actors doctor")
    {
        Detail = "No silo with a working store responds. So your token or sign-in cannot be checked, and nothing else is shown.",
    };

    /// <summary>Whether the check of the caller waits for a store that does not respond.</summary>
    internal static async Task<bool> IsDueAsync(HttpContext http, Task check)
    {
        await check.WaitAsync(CheckWait, TimeProvider.System, http.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (check.IsCompletedSuccessfully) return false;

        var actors = http.RequestServices.GetRequiredService<ActorsClient>();
        var responds = await ClusterEndpoints.RespondsAsync(actors, http.RequestAborted).ConfigureAwait(false);
        return !responds && !check.IsCompletedSuccessfully;
    }

    internal static Task WriteAsync(HttpContext http, DateTimeOffset now)
    {
        var body = new FindingEndpoints.FindingListBody(now, [FindingEndpoints.Of(Down, showsPrivate: false)]);
        return TypedResults.Json(body, JsonReplies.Options).ExecuteAsync(http);
    }
}
