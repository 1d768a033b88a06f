using Actors.Feed;
using Actors.Jobs;

namespace Microsoft.AspNetCore.Http;

/// <summary>Shows a job live at an application's own endpoint.</summary>
public static class ActorsJobResultExtensions
{
    /// <summary>
    /// Returns server-sent events for a browser's <c>EventSource</c>: a message now, and one after each change of the job's status,
    /// attempts or progress. The stream waits for a job that does not exist yet. It ends when the job has succeeded or was cancelled, or
    /// when the host stops. It has the headers and heartbeats that proxies need, and counts towards <c>Actors:Http:WaitsMax</c>.
    /// </summary>
    /// <example>
    /// <code>
    /// app.MapGet("/exports/{id}/progress", (string id, ActorsClient actors)
    ///     => actors.Jobs.Get&lt;Export&gt;(id).ToServerSentEvents(job => job.Progress?.Percent ?? 0));
    /// </code>
    /// </example>
    /// <typeparam name="TValue">A string is sent as it is, and any other value as JSON, with the options of minimal APIs.</typeparam>
    /// <param name="job">The job. Your endpoint must check that the caller may see it.</param>
    /// <param name="selector">Returns what is sent. Secrets in it are not hidden.</param>
    public static IResult ToServerSentEvents<TValue>(this JobHandle job, Func<JobDescription, TValue> selector)
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(selector);
        return new LiveResult<JobDescription, TValue>($"saga/{job.Name}/{job.Id}", job.Observe, selector);
    }
}
