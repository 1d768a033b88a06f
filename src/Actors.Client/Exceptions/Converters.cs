using Actors.Entities;
using Actors.Entities.Reads;
using Actors.Sagas;
using Actors.Subscriptions;

namespace Actors.Exceptions;

/// <summary>Converts an exception with a <see cref="Refusal"/>.</summary>
internal abstract class RefusalConverter<TException>(IServiceProvider services) : ExceptionConverter<TException>(services)
    where TException : ActorsException
{
    protected override ExceptionSurrogate Describe(TException exception) => new()
    {
        Refusal = exception.Refusal,
        AttemptUnanswered = exception.AttemptUnanswered,
        RefusedBy = exception.RefusedBy,
    };
}

/// <summary>Also fills the base of an application's own derived exception.</summary>
[RegisterConverter, RegisterSerializer]
internal sealed class ActorsExceptionConverter(IServiceProvider services)
    : RefusalConverter<ActorsException>(services), IPopulator<ActorsException, ExceptionSurrogate>
{
    public void Populate(in ExceptionSurrogate surrogate, ActorsException value)
    {
        value.Restore(surrogate.Refusal!, surrogate.AttemptUnanswered, surrogate.RefusedBy);
        Restore(surrogate, value);
    }

    protected override ActorsException Create(ExceptionSurrogate sent)
        => new(sent.Refusal!) { AttemptUnanswered = sent.AttemptUnanswered, RefusedBy = sent.RefusedBy };
}

[RegisterConverter, RegisterSerializer]
internal sealed class EntityRefusedConverter(IServiceProvider services) : RefusalConverter<EntityRefusedException>(services)
{
    protected override ExceptionSurrogate Describe(EntityRefusedException exception)
        => base.Describe(exception) with { EntityType = exception.Type, EntityId = exception.Id };

    protected override EntityRefusedException Create(ExceptionSurrogate sent)
        => new(sent.EntityType!, sent.EntityId!, sent.Refusal!) { AttemptUnanswered = sent.AttemptUnanswered };
}

[RegisterConverter, RegisterSerializer]
internal sealed class UnexpectedItemConverter(IServiceProvider services) : RefusalConverter<UnexpectedItemException>(services)
{
    protected override UnexpectedItemException Create(ExceptionSurrogate sent)
        => new(sent.Refusal!, sent.InnerStandIn!) { AttemptUnanswered = sent.AttemptUnanswered, RefusedBy = sent.RefusedBy };
}

[RegisterConverter, RegisterSerializer]
internal sealed class SagaFailedConverter(IServiceProvider services) : ExceptionConverter<SagaFailedException>(services)
{
    protected override ExceptionSurrogate Describe(SagaFailedException exception) => new() { Saga = exception.Saga };

    protected override SagaFailedException Create(ExceptionSurrogate sent) => new(sent.Saga!);
}

[RegisterConverter, RegisterSerializer]
internal sealed class OutageConverter(IServiceProvider services) : ExceptionConverter<OutageException>(services)
{
    protected override ExceptionSurrogate Describe(OutageException exception) => new() { RetryAfter = exception.RetryAfter };

    protected override OutageException Create(ExceptionSurrogate sent) => new(sent.Message, sent.RetryAfter);
}

[RegisterConverter, RegisterSerializer]
internal sealed class DeliveryConverter(IServiceProvider services) : ExceptionConverter<DeliveryException>(services)
{
    protected override DeliveryException Create(ExceptionSurrogate sent) => new(sent.Message);
}
