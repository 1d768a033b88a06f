using System.Text.Json;
using Actors.Input;
using Actors.Requests;

namespace Actors.Schedules;

/// <summary>The JSON of schedules over HTTP.</summary>
internal static class ScheduleBodies
{
    /// <param name="description">The schedule.</param>
    /// <param name="showsContents">Whether the caller may read the input and the messages, which can quote it.</param>
    internal static ScheduleBody Of(ScheduleDescription description, bool showsContents)
    {
        var schedule = description.Schedule;
        var target = showsContents ? schedule.Target : schedule.Target with { Body = null };
        return new ScheduleBody(
            description.Name,
            StatusOf(description),
            description.Reason,
            description.Meaning,
            description.Warning,
            description.IsOrphaned ? true : null,
            description.Health is { IsFailing: true } ? true : null,
            schedule.Cron,
            schedule.Dialect,
            schedule.TimeZone,
            schedule.Interval?.TotalSeconds,
            schedule.StartsAt,
            schedule.EndsAt,
            schedule.AllowsOverlap,
            schedule.CatchUp,
            schedule.Tags,
            showsContents ? description.Context : null,
            Of(target),
            description.Next,
            [.. description.Runs.Select(run => Of(run, description.Health, showsContents))],
            description.Version);
    }

    private static ScheduleStatus StatusOf(ScheduleDescription description) => description switch
    {
        { IsPaused: true } => ScheduleStatus.Paused,
        { Next.IsEmpty: true, IsOrphaned: false } => ScheduleStatus.Ended,
        _ => ScheduleStatus.Active,
    };

    private static ScheduleRunBody Of(ScheduleRun run, ScheduleHealth? health, bool showsContents) => new(
        run.Id,
        run.DueAt.ToUniversalTime(),
        run.Status,
        health?.Outcomes.GetValueOrDefault(run.Id),
        run.Saga,
        run.Missed,
        run.Code,
        showsContents ? run.Detail : null);

    private static ScheduleTargetBody Of(ScheduleTarget target)
    {
        JsonElement? body = target.Body is { } json ? JsonElement.Parse(json) : null;
        if (target.IsJob) return new ScheduleTargetBody(Job: new ScheduledJobBody(target.Saga!, body));
        return target.Saga is { } definition
            ? new ScheduleTargetBody(Saga: new ScheduledSagaBody(definition, body))
            : new ScheduleTargetBody(Command: new ScheduledCommandBody(target.EntityType!, target.EntityId!, target.Command!, body));
    }

    /// <summary>Whether a schedule runs.</summary>
    internal enum ScheduleStatus
    {
        /// <summary>Never used.</summary>
        Unknown = 0,

        /// <summary>It runs at its times.</summary>
        Active = 1,

        /// <summary>It leaves out all occurrences until it is resumed.</summary>
        Paused = 2,

        /// <summary>It has an end or years, and no further occurrence.</summary>
        Ended = 3,
    }

    /// <summary>What runs, and when. It has either 'cron' or 'intervalSeconds'.</summary>
    /// <param name="To">What each occurrence does.</param>
    /// <param name="Cron">Minute, hour, day of the month, month and day of the week, optionally after the second.</param>
    /// <param name="TimeZone">The IANA or Windows time zone of 'cron', such as 'Europe/Berlin'. Default: UTC.</param>
    /// <param name="IntervalSeconds">The time between occurrences in whole seconds, counted from 'startsAt', or from now.</param>
    /// <param name="AllowsOverlap">Whether a saga is started although that of the last run has not ended.</param>
    /// <param name="Dialect">The scheduler that 'cron' was written for. It decides forms that schedulers read differently.</param>
    /// <param name="StartsAt">No occurrence is earlier. A time such as '2027-01-31T12:00:00+01:00'.</param>
    /// <param name="EndsAt">No occurrence is later.</param>
    /// <param name="CatchUp">Whether the last 100 occurrences that could not run in time are made up, oldest first.</param>
    /// <param name="Tags">Tags to find and purge it by. Its jobs and sagas get them too.</param>
    internal sealed record PutScheduleBody(
        ScheduleTargetBody To,
        string? Cron = null,
        string? TimeZone = null,
        double? IntervalSeconds = null,
        bool AllowsOverlap = false,
        CronDialect? Dialect = null,
        string? StartsAt = null,
        string? EndsAt = null,
        bool CatchUp = false,
        IReadOnlyList<string>? Tags = null)
    {
        /// <summary>Larger numbers may not fit into a TimeSpan.</summary>
        private const double SecondsMax = 1e11;

        internal Schedule Read()
        {
            if (Math.Abs(IntervalSeconds ?? 0) > SecondsMax)
            {
                throw Refuse("'intervalSeconds' is out of range. Use 1 second to 3,650 days.");
            }

            if (To is { Job: not null, Saga: not null }) throw Refuse("'to' has both a job and a saga. Remove one of them.");

            var target = new ScheduleTarget
            {
                Saga = To.Job?.Name ?? To.Saga?.Definition,
                IsJob = To.Job is not null,
                EntityType = To.Command?.Type,
                EntityId = To.Command?.Id,
                Command = To.Command?.Name,
                Body = (To.Job?.Input ?? To.Saga?.Input ?? To.Command?.Body)?.GetRawText(),
            };
            var interval = IntervalSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
            return new Schedule(target)
            {
                Cron = Cron,
                Dialect = Dialect,
                TimeZone = TimeZone,
                Interval = interval,
                StartsAt = ReadTime("startsAt", StartsAt),
                EndsAt = ReadTime("endsAt", EndsAt),
                AllowsOverlap = AllowsOverlap,
                CatchUp = CatchUp,
                Tags = [.. Tags ?? []],
            };
        }

        private DateTimeOffset? ReadTime(string member, string? text)
        {
            if (text is null) return null;
            if (!TimeInput.TryRead(text, out var time, out var fault)) throw Refuse($"'{member}' is not valid. {fault}");

            var zone = TimeZone?.Trim().ToUpperInvariant();
            var hasZone = zone is not (null or "" or "UTC" or "ETC/UTC")
                || Cron?.Contains("TZ=", StringComparison.OrdinalIgnoreCase) is true;
            if (!hasZone || TimeInput.HasOffset(text)) return time;
            throw Refuse($"'{member}' could be in UTC or in the schedule's time zone. Add the offset, as in 2027-01-31T12:00:00+01:00.");
        }

        private static RefusedException Refuse(string detail) => new(ScheduleRules.Invalid(detail));
    }

    /// <summary>A schedule.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Status">Whether it runs.</param>
    /// <param name="Reason">Why it was paused.</param>
    /// <param name="Meaning">Its times in plain words.</param>
    /// <param name="Warning">Why it may not run when it was meant to, and what to do.</param>
    /// <param name="Orphaned">Present if AddSchedule has stored it, and no running silo registers it. It does not run then.</param>
    /// <param name="Failing">Present if its latest jobs or sagas fail, or its last run was not done. Only in the answer to GET.</param>
    /// <param name="Cron">Its cron expression, in the spelling of Actors.</param>
    /// <param name="Dialect">The scheduler that 'cron' was written for, if that was named or recognized.</param>
    /// <param name="TimeZone">The time zone of 'cron'. Missing: UTC.</param>
    /// <param name="IntervalSeconds">The time between its occurrences.</param>
    /// <param name="StartsAt">No occurrence is earlier.</param>
    /// <param name="EndsAt">No occurrence is later.</param>
    /// <param name="AllowsOverlap">Whether a saga is started although that of the last run has not ended.</param>
    /// <param name="CatchUp">Whether occurrences that could not run in time are made up.</param>
    /// <param name="Tags">Its tags, which its jobs and sagas get too.</param>
    /// <param name="Context">The context of its runs. Only with the right to read the schedule.</param>
    /// <param name="To">What each occurrence does.</param>
    /// <param name="Next">The next five occurrences.</param>
    /// <param name="Runs">The last 20 runs, the newest first.</param>
    /// <param name="Version">Rises when it is replaced, paused or resumed, but not with its runs.</param>
    internal sealed record ScheduleBody(
        string Name,
        ScheduleStatus Status,
        string? Reason,
        string? Meaning,
        string? Warning,
        bool? Orphaned,
        bool? Failing,
        string? Cron,
        CronDialect? Dialect,
        string? TimeZone,
        double? IntervalSeconds,
        DateTimeOffset? StartsAt,
        DateTimeOffset? EndsAt,
        bool AllowsOverlap,
        bool CatchUp,
        IReadOnlyList<string> Tags,
        IReadOnlyDictionary<string, string>? Context,
        ScheduleTargetBody To,
        IReadOnlyList<DateTimeOffset> Next,
        IReadOnlyList<ScheduleRunBody> Runs,
        long Version);

    /// <summary>What a schedule does: one of these members.</summary>
    /// <param name="Saga">Starts a saga, with the id of the run.</param>
    /// <param name="Command">Sends a command to an entity.</param>
    /// <param name="Job">Enqueues a job, with the id of the run.</param>
    internal sealed record ScheduleTargetBody(
        ScheduledSagaBody? Saga = null, ScheduledCommandBody? Command = null, ScheduledJobBody? Job = null);

    /// <summary>The job that a schedule enqueues.</summary>
    /// <param name="Name">The job's name.</param>
    /// <param name="Input">The input of every job. A request must have it.</param>
    internal sealed record ScheduledJobBody(string Name, JsonElement? Input = null);

    /// <summary>The saga that a schedule starts.</summary>
    /// <param name="Definition">The saga definition.</param>
    /// <param name="Input">The input of every saga. Default: an object with 'schedule' and 'dueAt'.</param>
    internal sealed record ScheduledSagaBody(string Definition, JsonElement? Input = null);

    /// <summary>The command that a schedule sends.</summary>
    /// <param name="Type">The entity type, such as 'counter'.</param>
    /// <param name="Id">The entity.</param>
    /// <param name="Name">The command, such as 'add'.</param>
    /// <param name="Body">The body of the command. Default: an empty object.</param>
    internal sealed record ScheduledCommandBody(string Type, string Id, string Name, JsonElement? Body = null);

    /// <summary>What became of an occurrence, or of a request to run now.</summary>
    /// <param name="Id">The run's id, which is also that of its saga.</param>
    /// <param name="DueAt">When it was due, or was requested.</param>
    /// <param name="Status">How far it is. 'done' means that the saga was started, or the command executed.</param>
    /// <param name="Outcome">
    /// The current status of its job or saga, or 'retrying'. Only in the answer to GET, while that is kept. A list has it for the newest.
    /// </param>
    /// <param name="Saga">The definition of its saga.</param>
    /// <param name="Missed">The number of earlier occurrences that it stands for, because they could not run in time.</param>
    /// <param name="Code">Why it has failed, was skipped, or is retried.</param>
    /// <param name="Detail">The message of 'code'. Only with the right to read the schedule.</param>
    internal sealed record ScheduleRunBody(
        string Id, DateTimeOffset DueAt, ScheduleRunStatus Status, string? Outcome, string? Saga, int Missed, string? Code, string? Detail);

    /// <summary>What an action on a schedule needs.</summary>
    /// <param name="Reason">Why, for the audit event.</param>
    internal sealed record ScheduleActionBody(string? Reason = null);
}
