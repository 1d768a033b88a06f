using System.Collections.Immutable;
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
    IGrainFactory grains, ICommandTargets commands, SagaCatalog sagas, JobClasses jobs, JobSilos jobSilos, JobInputTypes inputTypes)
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
        if (jobs.Find(target.Saga!) is { } job) return ReadInput(job.ReadInput, name, target, now);
        if (target.IsJob)
        {
            var read = await jobSilos.ReadElsewhereAsync(target.Saga!, target.Body!, target.InputType.Value, cancellationToken);
            return read is null ? (target, jobs.RefuseUnknown(target.Saga!)) : (target with { Body = read.Input }, read.Refusal);
        }

        if (await sagas.NewestAsync(target.Saga!, cancellationToken) is not { } saga) return (target, sagas.RefuseUnknown(target.Saga!));
        return ReadInput(saga, name, target, now);
    }

    /// <summary>Returns the target with its input as the saga stores it, or why the saga would refuse that input.</summary>
    internal static (ScheduleTarget Target, Refusal? Refusal) ReadInput(
        SagaBlueprint saga, string name, ScheduleTarget target, DateTimeOffset now)
        => ReadInput(json => saga.ReadInput(ScheduleMachine.IdOf(name, now), json), name, target, now);

    /// <summary>Returns the target with its input as a saga or a job stores it, or why that would refuse the input.</summary>
    internal static (ScheduleTarget Target, Refusal? Refusal) ReadInput(
        Func<string, (string Input, Refusal? Refusal)> read, string name, ScheduleTarget target, DateTimeOffset now)
    {
        var (input, refusal) = read(InputOf(name, target, now));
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

    /// <summary>Returns null if the saga was started, or the job enqueued.</summary>
    private async Task<CommandOutcome.Refused?> StartAsync(string name, RunToSend send, CancellationToken cancellationToken)
    {
        var (run, target) = (send.Run, send.Target);
        var input = InputOf(name, target, run.DueAt);
        ImmutableArray<string> tags = [.. send.Tags.Prepend($"schedule:{name}").Distinct()];
        if (await IsJobAsync(target, cancellationToken))
        {
            var enqueue = new EnqueueJob { Name = target.Saga!, Id = run.Id, Input = input, Tags = tags, DueAt = run.DueAt };
            var enqueued = await grains.GetJobs().ExecuteAsync(enqueue, cancellationToken);
            return enqueued.Refusal is { } refusal ? CommandOutcome.Of(refusal) : null;
        }

        var saga = grains.GetRecordGrain<ISagaGrain>(SagaKeys.Kind(target.Saga!), run.Id);
        var reply = await saga.StartAsync(new StartSaga { Input = input, Tags = tags, DueAt = run.DueAt }, cancellationToken);
        return reply is SagaReply.Refused refused ? CommandOutcome.Of(refused.Refusal) : null;
    }

    /// <summary>A target from JSON names a job as it names a saga.</summary>
    private async Task<bool> IsJobAsync(ScheduleTarget target, CancellationToken cancellationToken)
        => target.IsJob || jobs.Find(target.Saga!) is not null
            || await jobSilos.FindOthersAsync(target.Saga!, cancellationToken) is [_, ..];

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
}
