using Actors.Attempts;
using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Storage;

namespace Actors.Secrets;

/// <summary>Marks this build's secrets in the state of a row.</summary>
internal sealed class RowMarks(StoredTypes types)
{
    internal static Schedule Mark(Schedule schedule, StoredTypes types) => schedule.Target is { Body: { } body } target
        ? schedule with { Target = target with { Body = DeclaredSecrets.Mark(body, types.BodyOf(target)) } }
        : schedule;

    /// <summary>Returns null if the row lacks no mark.</summary>
    /// <param name="row">The row.</param>
    /// <param name="now">The database's clock, which completes a row of an earlier release.</param>
    internal MarkedRow? Mark(StoredRecord row, DateTimeOffset now)
    {
        var (kind, name) = (row.Key.Kind, StoredTypes.NameOf(row.Key.Kind));
        if (StoredTypes.IsEntity(kind)) return Apply(EntityState.Type, entity => Mark(entity, kind), _ => false);
        if (kind == GrainTypes.Schedule) return Apply(ScheduleState.Type, Mark, _ => false);
        if (WorkRows.IsSaga(row)) return Apply(SagaState.Type, Mark, IsBusy);

        // A job of an earlier release keeps its form until it is converted.
        var isConverted = row.Status.StartsWith(WorkRows.JobPrefix, StringComparison.Ordinal);
        return Apply(JobState.Type, job => Mark(job, types.JobInputOf(name)), job => job.Claim is not null || !isConverted);

        MarkedRow? Apply<TState>(RecordType<TState> type, Func<TState, TState> mark, Func<TState, bool> isBusy)
            where TState : class
        {
            var state = type.Read(row, now);
            var marked = type.Write(mark(state));
            return marked == type.Write(state) ? null : new MarkedRow(marked, isBusy(state));
        }
    }

    private static bool IsBusy(SagaState saga)
        => saga is { Status: SagaStatus.Running or SagaStatus.Compensating, Driver: not null, RetryAt: null };

    private static JobState Mark(JobState job, Type? type)
    {
        job = job with { Input = new JsonText(DeclaredSecrets.Mark(job.Input.Text, type)) };
        if (job.Key is not { Next: { } next } key) return job;
        var following = next.Job with { Input = new JsonText(DeclaredSecrets.Mark(next.Job.Input.Text, type)) };
        return job with { Key = key with { Next = next with { Job = following } } };
    }

    private ScheduleState Mark(ScheduleState state) => state with { Schedule = Mark(state.Schedule, types) };

    private SagaState Mark(SagaState saga)
        => types.SagaOf(saga.Definition, saga.DefinitionVersion) is { } blueprint ? SagaSecrets.Mark(saga, blueprint) : saga;

    private EntityState Mark(EntityState entity, string kind)
    {
        var type = types.StateOf(StoredTypes.NameOf(kind));
        return entity with
        {
            State = entity.State is { } state ? EntityValue.Parse(DeclaredSecrets.Mark(state.Json, type)) : null,
            Timers = entity.Timers?.ConvertAll(timer => timer with { Body = MarkBody(timer, kind) }),
            Sends = entity.Sends?.ConvertAll(send => send with { Body = MarkBody(send, send.Kind) }),
        };
    }

    private string MarkBody(StoredTimer timer, string target) => DeclaredSecrets.Mark(timer.Body, types.BodyOf(target, timer.Command));
}

/// <summary>The state of a row with its missing marks.</summary>
/// <param name="State">The text to store.</param>
/// <param name="IsBusy">Whether its work is under way, which a write of another party would interrupt.</param>
internal sealed record MarkedRow(string State, bool IsBusy);
