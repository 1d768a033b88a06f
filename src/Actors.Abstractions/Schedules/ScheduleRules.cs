using Actors.Entities;
using Actors.Leases;

namespace Actors.Schedules;

/// <summary>What schedules and actions on them may have, as far as that can be decided without a silo.</summary>
internal static class ScheduleRules
{
    /// <summary>Leaves room for "schedule:" in a saga's tag.</summary>
    private const int NameLengthMax = 90;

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
        if (target is null || isCommand == (target.Saga is not null)) return Invalid("A schedule needs either a saga or a command.");
        if (target.Body?.Length > BodyLengthMax)
        {
            return new Refusal(ActorsErrorCode.TooLarge, $"The input has {target.Body.Length} characters. Use at most {BodyLengthMax}.");
        }

        if (!isCommand) return Names.ValidateType("saga definition", target.Saga);
        return Names.ValidateType("entity type", target.EntityType)
            ?? Names.Validate("entity id", target.EntityId)
            ?? Names.ValidateType("command", target.Command);
    }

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
