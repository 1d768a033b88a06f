using Actors.Commands;
using Actors.Entities;
using Actors.Erasure;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Security;

namespace Actors.Schedules;

/// <summary>Checks what a schedule is to do, and does it. Every call can be repeated.</summary>
internal sealed class ScheduleTargets(
    IGrainFactory grains, ICommandTargets commands, SagaCatalog sagas, SagaRegistry registry, JobSilos jobSilos, JobInputTypes inputTypes)
{
    /// <summary>Returns the target in the form in which it is stored, with its secrets marked, or why it could never run.</summary>
    internal async Task<(ScheduleTarget Target, Refusal? Refusal)> ReadAsync(
        string name, ScheduleTarget target, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (ScheduleRules.Validate(target) is { } wrong) return (target, wrong);
        if (target is { EntityType: { } type, Command: { } command })
        {
            var body = target.Body ?? "{}";
            if (commands.Check(type, command, body) is { } unfit) return (target, unfit);
            return (target with { Body = commands.MarkSecrets(type, command, body) }, null);
        }

        if (inputTypes.Check(target.Saga!, target.InputType.Value) is { } otherType) return (target, otherType);
        if (target.IsJob && registry.Jobs.Find(target.Saga!) is null)
        {
            var id = ScheduleMachine.IdOf(name, now);
            var read = await jobSilos.ReadElsewhereAsync(target.Saga!, id, target.Body!, target.InputType.Value, cancellationToken);
            return read is null ? (target, registry.Jobs.RefuseUnknown(target.Saga!)) : (target with { Body = read.Input }, read.Refusal);
        }

        if (await sagas.NewestAsync(target.Saga!, cancellationToken) is not { } saga) return (target, sagas.RefuseUnknown(target.Saga!));
        return ReadInput(saga, name, target, now);
    }

    /// <summary>Returns the target with its input as the saga stores it, or why the saga would refuse that input.</summary>
    internal static (ScheduleTarget Target, Refusal? Refusal) ReadInput(
        SagaBlueprint saga, string name, ScheduleTarget target, DateTimeOffset now)
    {
        var (input, refusal) = saga.ReadInput(ScheduleMachine.IdOf(name, now), InputOf(name, target, now));
        if (target.Body is not null) return (target with { Body = input }, refusal);
        if (refusal is null) return (target, null);
        return (target, refusal with { Detail = $"The schedule has no input, so the saga gets an Occurrence. {refusal.Detail}" });
    }

    /// <summary>Starts the run's saga, or sends its command. Throws if the outcome is unknown.</summary>
    internal async Task<AttemptResult> SendAsync(string name, RunToSend send, CancellationToken cancellationToken)
    {
        new CalledBy($"{GrainTypes.Schedule}/{name}").Enter();
        send.Context.Enter();
        var sending = send.Target.Saga is null ? ExecuteAsync(send, cancellationToken) : StartAsync(name, send, cancellationToken);
        return await sending switch
        {
            null => new AttemptResult(Refusal: null, IsFinal: false),

            // An earlier attempt has taken effect. Unlike for a send, that also counts for a saga, because its id names the run.
            CommandOutcome.Purged => new AttemptResult(Refusal: null, IsFinal: false),
            { } refused => new AttemptResult(refused.Refusal, IsFinal(refused)),
        };
    }

    /// <summary>Whether a saga has ended. A job that has failed counts too, or it would stop all later runs.</summary>
    internal static bool HasEnded(SagaDescription saga) => saga.IsFinal || saga.JobStatus == JobStatus.Failed;

    /// <summary>Returns null unless a saga that has not ended fails. It quotes no error's message, which may have personal data.</summary>
    internal static FailingSaga? FindFailure(SagaDescription saga)
    {
        var isStuck = saga.Status == SagaStatus.Stuck;
        if (saga.Error is not { } error || (saga.Attempts == 0 && !isStuck)) return null;

        var noun = saga.JobStatus is null ? "saga" : "job";
        var trouble = isStuck ? "is stuck" : $"has failed in attempt {saga.Attempts}";
        var detail = $"The {noun} '{saga.Definition}/{saga.Id}' of an earlier run {trouble} with '{error.Code}', and holds back all later "
            + $"runs. Fix the cause, cancel that {noun}, or allow the schedule to overlap.";
        return new FailingSaga(new ScheduledSaga(saga.Definition, saga.Id), detail);
    }

    /// <summary>Returns null if the saga has ended, or does not exist.</summary>
    internal async Task<SagaDescription?> FindUnfinishedAsync(ScheduledSaga saga, CancellationToken cancellationToken)
    {
        var reply = await Saga(saga.Definition, saga.Id).DescribeAsync(cancellationToken);
        return reply is SagaReply.Done done && !HasEnded(done.Saga) ? done.Saga : null;
    }

    /// <summary>Whether a stored target is a new one as another build has written it.</summary>
    internal async Task<bool> IsSameAsync(
        string name, ScheduleTarget stored, ScheduleTarget target, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if ((stored.Saga, stored.EntityType, stored.EntityId) != (target.Saga, target.EntityType, target.EntityId)) return false;
        if (target.Saga is not null) return (await ReadAsync(name, stored, now, cancellationToken)).Target == target;
        return Normalize(stored) is { } command && command == Normalize(target);

        string? Normalize(ScheduleTarget written) => commands.Normalize(written.EntityType!, written.Command!, written.Body!);
    }

    private static bool IsFinal(CommandOutcome.Refused refused)
    {
        if (refused is not (CommandOutcome.Rejected or CommandOutcome.IdReused)) return false;
        return !DurableCommand.RunRetriedCodes.Contains(WireNames.Of(refused.Refusal.Code));
    }

    private static string InputOf(string name, ScheduleTarget target, DateTimeOffset dueAt)
        => target.Body ?? ActorsJson.Write(new Occurrence(name, dueAt));

    /// <summary>Returns null if the saga was started.</summary>
    private async Task<CommandOutcome.Refused?> StartAsync(string name, RunToSend send, CancellationToken cancellationToken)
    {
        var (run, target) = (send.Run, send.Target);
        var start = new StartSaga
        {
            Input = InputOf(name, target, run.DueAt),
            Tags = [.. send.Tags.Prepend($"schedule:{name}").Distinct()],
            DueAt = run.DueAt,
            IsJob = target.IsJob,
        };
        var reply = await Saga(target.Saga!, run.Id).StartAsync(start, cancellationToken);
        return reply is SagaReply.Refused refused ? CommandOutcome.Of(refused.Refusal) : null;
    }

    /// <summary>Returns null if the command was applied.</summary>
    private async Task<CommandOutcome.Refused?> ExecuteAsync(RunToSend send, CancellationToken cancellationToken)
    {
        var (run, target) = (send.Run, send.Target);
        var kind = EntityAttribute.KindOf(target.EntityType!);
        var entity = grains.GetRecordGrain<ICommandGrain>(kind, target.EntityId!);
        var reply = await entity.ExecuteAsync(DurableCommand.ForRun(target.Command!, target.Body!, run.Id), cancellationToken);
        if (CommandOutcome.Of(reply) is not CommandOutcome.Refused refused) return null;

        var quote = RefusalQuotes.Write($"{kind}/{target.EntityId}", refused.Refusal.Explanation);
        return refused with { Refusal = refused.Refusal with { Detail = quote, Cause = null } };
    }

    private ISagaGrain Saga(string definition, string id) => grains.GetRecordGrain<ISagaGrain>(SagaKeys.Kind(definition), id);
}
