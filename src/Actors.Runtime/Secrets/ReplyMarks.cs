using System.Collections.Frozen;
using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Entities;
using Actors.Entities.Queries;
using Actors.Feed;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Secrets;

/// <summary>Marks this build's secrets in every reply that describes stored values, so that front ends and webhooks hide them.</summary>
internal sealed class ReplyMarks(IServiceProvider services) : IIncomingGrainCallFilter
{
    private static readonly FrozenSet<Type> Describing =
    [
        typeof(Task<EntityReply>), typeof(Task<Page<EntityDescription>>), typeof(Task<QueryReply>),
        typeof(Task<FeedBatch>), typeof(Task<Page<FeedEvent>>),
        typeof(Task<SagaReply>), typeof(Task<Page<SagaDescription>>), typeof(Task<JobReply>),
        typeof(Task<ScheduleReply>), typeof(Task<Page<ScheduleDescription>>),
    ];

    // Not in the constructor: Orleans creates its filters early.
    private StoredTypes Types => field ??= services.GetRequiredService<StoredTypes>();

    public Task Invoke(IIncomingGrainCallContext context)
        => Describing.Contains(context.InterfaceMethod.ReturnType) ? InvokeAndMarkAsync(context) : context.Invoke();

    private async Task InvokeAndMarkAsync(IIncomingGrainCallContext context)
    {
        await context.Invoke();
        context.Result = context.Result switch
        {
            EntityReply.Found found => found with { Entity = Mark(found.Entity) },
            EntityReply.Refused refused => refused with { Sends = Mark(refused.Sends, type: "") },
            Page<EntityDescription> page => page with { Items = [.. page.Items.Select(Mark)] },
            QueryReply query => query with { Items = [.. query.Items.Select(Mark)] },
            FeedBatch batch => batch with { Events = [.. batch.Events.Select(Mark)] },
            Page<FeedEvent> page => page with { Items = [.. page.Items.Select(Mark)] },
            SagaReply.Done done => done with { Saga = Mark(done.Saga) },
            Page<SagaDescription> page => page with { Items = [.. page.Items.Select(Mark)] },
            JobReply { Job: { } job } reply => reply with { Job = Mark(job) },
            ScheduleReply.Done done => done with { Schedule = Mark(done.Schedule) },
            Page<ScheduleDescription> page => page with { Items = [.. page.Items.Select(Mark)] },
            var other => other,
        };
    }

    private EntityDescription Mark(EntityDescription entity) => entity with
    {
        State = DeclaredSecrets.Mark(entity.State, Types.StateOf(entity.Type)),
        Timers = Mark(entity.Timers, entity.Type),
    };

    private ImmutableArray<TimerDescription> Mark(ImmutableArray<TimerDescription> timers, string type)
    {
        return [.. timers.Select(timer => timer with { Body = DeclaredSecrets.Mark(timer.Body, TypeOf(timer)) })];

        Type? TypeOf(TimerDescription timer)
        {
            var kind = timer.Target?.Split('/', 3) is [var family, var name, _] ? $"{family}/{name}" : EntityAttribute.KindOf(type);
            return Types.BodyOf(kind, timer.Command);
        }
    }

    private FeedEvent Mark(FeedEvent stored)
    {
        var data = Types.EventsOf(stored.Kind, stored.Type).Aggregate(stored.Data, (json, type) => DeclaredSecrets.Mark(json, type));
        data = UntypedEvents.Mark(data, Types.CandidatesOf(stored.Kind, stored.Type));
        return ReferenceEquals(data, stored.Data) ? stored : stored with { Data = data };
    }

    private SagaDescription Mark(SagaDescription saga)
        => Types.SagaOf(saga.Definition, saga.DefinitionVersion) is { } blueprint ? SagaSecrets.Mark(saga, blueprint) : saga;

    private JobDescription Mark(JobDescription job) => job with { Input = DeclaredSecrets.Mark(job.Input, Types.JobInputOf(job.Name)) };

    private ScheduleDescription Mark(ScheduleDescription described)
        => described with { Schedule = RowMarks.Mark(described.Schedule, Types) };
}
