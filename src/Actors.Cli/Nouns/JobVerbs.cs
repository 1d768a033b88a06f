using System.Text.Json.Nodes;
using static Actors.Cli.Nouns.Place;

namespace Actors.Cli.Nouns;

/// <summary>The noun <c>job</c>.</summary>
internal static class JobVerbs
{
    private static readonly Part Why = new(Text, "reason", "Why, for the audit event.");
    private static readonly Part Version = new(IfMatch, "version", "Only if this is still the version.");

    internal static IReadOnlyList<Part> Filters { get; } =
    [
        new(Query, "name", "Only jobs with this name."),
        new(Query, "prefix", "Only jobs whose id begins with this."),
        new(Query, "code", "Only jobs whose error has this code."),
        new(Query, "tag", "Only jobs with this tag."),
        new(Query, "due", "Only jobs in the queue whose time has come, or has not.") { Words = ["true", "false"] },
    ];

    internal static Noun Noun { get; } = new(
        "job",
        "Jobs: background work that is retried if it fails.",
        [new("NAME", "name", "/jobs?order=newest"), new("ID", "id", "/jobs?name={NAME}")],
        "name id status percent=progress.percent attempts error=error.code due=dueAt next=nextAttemptAt input=inputStart",
        new("list", "Lists jobs.", "GET /jobs",
        [
            .. Filters,
            new(Query, "status", "Only jobs with this status.")
            {
                Words = ["scheduled", "running", "retrying", "succeeded", "failed", "cancelled"],
            },
            new(Query, "order", "Sorts by name and id, or the newest first. [default: id]") { Words = ["id", "newest"] },
        ])
        {
            Items = "items",
        },
        new("count", "Counts jobs by status.", "GET /jobs/count", Filters),
        new("classes", "Lists the classes of jobs, with their backlogs and the age of the oldest waiting job.", "GET /job-classes")
        {
            Items = "items",
            Columns = "name waiting ageSeconds later running retrying failed paused=pause.since",
        },
        new("get", "Shows a job with its input, context, progress, error and failed attempts.", "GET /jobs/{NAME}/{ID}") { View = Show },
        new(
            "enqueue",
            "Enqueues a job. Can be repeated with the same input.",
            "PUT /jobs/{NAME}/{ID}",
            new(Seconds, "delay", "How long from now it runs, such as 2h.", "delaySeconds"),
            new(Text, "at", "When it runs, such as 2026-12-21T08:00:00Z."),
            new(Words, "tags", "Its tags, separated by spaces."))
        {
            Json = "input",
            View = ShowBriefly,
        },
        new(
            "enqueue-key",
            "Enqueues a job with the id as its key: keeps the run that waits, or adds one after a run that has begun.",
            "POST /jobs/{NAME}/{ID}/runs",
            new(Flag, "replace", "Replaces the input, the time and the tags of the run that waits."),
            new(Seconds, "delay", "How long from now it runs, such as 2h.", "delaySeconds"),
            new(Text, "at", "When it runs, such as 2026-12-21T08:00:00Z."),
            new(Words, "tags", "Its tags, separated by spaces."))
        {
            Json = "input",
        },
        new(
            "retry",
            "Runs a job that has failed, or waits for its time or next attempt, as soon as its limits allow.",
            "POST /jobs/{NAME}/{ID}/actions/retry",
            new(Json, "input", "Another input as JSON, or its file."),
            Why,
            Version)
        {
            View = ShowBriefly,
        },
        new("cancel", "Cancels a job. If it runs, its token is signalled.", "POST /jobs/{NAME}/{ID}/actions/cancel", Why, Version)
        {
            View = ShowBriefly,
        },
        new("pause", "Pauses all jobs with a name. Attempts that have begun finish.", "POST /job-classes/{NAME}/actions/pause", Why),
        new("resume", "Ends the pause of the jobs with a name.", "POST /job-classes/{NAME}/actions/resume", Why));

    /// <summary>The answer to an action leaves out the failures before it.</summary>
    private static JsonNode ShowBriefly(JsonNode answer)
    {
        if (Show(answer) is not JsonObject job) return answer;

        job.Remove("failedAttempts");
        job.Remove("stackTrace");
        return job;
    }

    /// <summary>Puts the error and the progress on one line each, without JSON's escapes.</summary>
    private static JsonNode Show(JsonNode answer)
    {
        if (answer.DeepClone() is not JsonObject job) return answer;

        if (job["error"] is JsonObject error) job["error"] = $"{error["code"]}: {error["detail"]}";
        if (job["progress"] is JsonObject progress) job["progress"] = $"{progress["percent"]}% {progress["message"]}".TrimEnd();
        return job;
    }
}
