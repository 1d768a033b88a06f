using Actors.Entities;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Options;

namespace Actors.Schedules;

/// <summary>Keeps a silo from starting with a schedule that could never run.</summary>
internal sealed class DeclaredScheduleValidator(
    IEnumerable<DeclaredSchedule> declared,
    IEnumerable<EntityRegistration> entities,
    SagaRegistry sagas,
    JobClasses jobs,
    JobInputTypes inputTypes,
    TimeProvider time)
    : IValidateOptions<Registrations>
{
    public ValidateOptionsResult Validate(string? name, Registrations options)
    {
        var schedules = declared.Distinct().ToList();
        var repeated = schedules.CountBy(schedule => schedule.Name).Where(count => count.Value > 1)
            .Select(count => $"{count.Value} schedules are named '{count.Key}'. Give each its own name.");
        var invalid = from schedule in schedules
                      let fault = Explain(schedule.Name, schedule.Schedule)
                      where fault is not null
                      select $"The schedule '{schedule.Name}' cannot run. {fault}";
        List<string> wrong = [.. repeated, .. invalid];
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private string? Explain(string name, Schedule schedule)
    {
        var timed = Timetable.Normalize(schedule);
        var refusal = ScheduleRules.ValidateName(name)
            ?? ScheduleRules.Validate(schedule.Target)
            ?? ScheduleRules.ValidateTags(schedule)
            ?? Timetable.Validate(timed)
            ?? Timetable.RefuseAmbiguity(timed);
        if (refusal is not null) return refusal.Detail;
        if (schedule.Target.EntityType is { } type) return IsRegistered(type) ? null : $"Add the entity type '{type}' with AddEntity.";

        if (inputTypes.Check(schedule.Target.Saga!, schedule.Target.InputType.Value) is { } otherType) return otherType.Detail;
        if (jobs.Find(schedule.Target.Saga!) is { } job)
        {
            return ScheduleTargets.ReadInput(job.ReadInput, name, schedule.Target, time.GetUtcNow()).Refusal?.Detail;
        }

        if (schedule.Target.IsJob) return $"Add the class of the job '{schedule.Target.Saga}' with AddJob.";

        // A definition in JSON is in the store, so it is checked when the schedule is stored.
        if (sagas.Newest(schedule.Target.Saga!) is not { } saga) return null;
        return ScheduleTargets.ReadInput(saga, name, schedule.Target, time.GetUtcNow()).Refusal?.Detail;
    }

    private bool IsRegistered(string type) => entities
        .Select(registration => Attribute.GetCustomAttribute(registration.Entity, typeof(EntityAttribute)))
        .Any(attribute => attribute is EntityAttribute entity && entity.Type == type);
}
