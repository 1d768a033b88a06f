using Actors.Contracts;
using Actors.Entities;
using Actors.Leases;
using Actors.Sagas;

namespace Actors.Schedules;

/// <summary>What schedules and actions on them may have, as far as that can be decided without a silo.</summary>
internal static class ScheduleRules
{
    /// <summary>Leaves room for "schedule:" in a saga's tag.</summary>
    private const int NameLengthMax = 90;

    /// <summary>A run's saga also gets the tag that names the schedule.</summary>
    private const int TagsMax = SagaRules.TagsMax - 1;

    private const int BodyLengthMax = 64 * 1024;
    private const int ReasonLengthMax = 500;

    internal static Refusal? ValidateName(string? name) => name?.Length is not > NameLengthMax && Names.ValidateType("name", name) is null
        ? null
        : new Refusal(
            ActorsErrorCode.InvalidKey,
            $"Invalid schedule name. Use 1 to {NameLengthMax} characters of a-z, 0-9 and '-', and begin with a letter.");

    internal static Refusal? Validate(ScheduleTarget? target)
    {
        var isCommand = (target?.EntityType ?? target?.EntityId ?? target?.Command) is not null;
        if (target is null || isCommand == (target.Saga is not null)) return Invalid("A schedule needs one job, saga or command.");
        if (target is { IsJob: true } and ({ Saga: null } or { Body: null })) return Invalid("A scheduled job needs a name and an input.");
        if (target.Body is not null && RequestJson.Exceeds(target.Body, BodyLengthMax))
        {
            return new Refusal(ActorsErrorCode.TooLarge, $"The input has {target.Body.Length} characters. Use at most {BodyLengthMax}.");
        }

        if (!isCommand) return Names.ValidateType(target.IsJob ? "job name" : "saga definition", target.Saga);
        return Names.ValidateType("entity type", target.EntityType)
            ?? Names.Validate("entity id", target.EntityId)
            ?? Names.ValidateType("command", target.Command);
    }

    internal static Refusal? ValidateTags(Schedule schedule)
    {
        if (schedule.Tags.Length > TagsMax) return Invalid($"The schedule has {schedule.Tags.Length} tags. Use at most {TagsMax}.");
        return SagaRules.ValidateTags(schedule.Tags) is { } wrong ? Invalid(wrong.Detail) : null;
    }

    /// <summary>Whether release 0.5.0 would drop a part of the schedule.</summary>
    internal static bool IsNewerThanFifthRelease(Schedule schedule, ActorsContext? context)
        => context is { Count: > 0 } || schedule is { CatchUp: true } or { Tags.IsEmpty: false } or { Target.IsJob: true };

    internal static Refusal? Validate(ActOnSchedule action)
    {
        if (action.Verb is not (ScheduleVerb.Pause or ScheduleVerb.Resume or ScheduleVerb.Run))
        {
            return new Refusal(ActorsErrorCode.InvalidRequest, "Unknown schedule action. Use 'pause', 'resume' or 'run'.");
        }

        return LeaseRules.ValidateText("request id", action.RequestId ?? "", 1, EntityRules.RequestIdLengthMax)
            ?? LeaseRules.ValidateText("reason", action.Reason ?? "", 0, ReasonLengthMax);
    }

    internal static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidSchedule, detail);
}
