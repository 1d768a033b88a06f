using System.Runtime.CompilerServices;
using Actors;
using Actors.Commands;
using Actors.Contracts;
using Actors.EntityFrameworkCore;
using Actors.Sagas;

namespace Microsoft.EntityFrameworkCore;

/// <summary>
/// Adds messages to a context, as <c>Add</c> adds rows. <c>SaveChanges</c> commits both together, and a rollback sends nothing. Each
/// message takes effect once, and those to one target in order. Needs <c>AddActorsOutbox</c> on the services, and <c>AddActors</c> on
/// the model.
/// </summary>
public static class ActorsOutboxDbContextExtensions
{
    /// <summary>Starts the saga that an input names when the context is saved. A second start with its id fails.</summary>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input. Leave out the type argument, so that the compiler takes it from the input.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large, or the silo of this process lacks the saga.</exception>
    [OverloadResolutionPriority(-1)]
    public static void StartSaga<TDefinition>(
        this DbContext context, string id, ISagaInput<TDefinition> input, IEnumerable<string>? tags = null)
        where TDefinition : SagaDefinition
        => context.StartSaga<TDefinition>(id, (object)input, dropIfStarted: false, tags);

    /// <summary>Starts the saga that an input names when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input. Leave out the type argument, so that the compiler takes it from the input.</param>
    /// <param name="dropIfStarted">Whether the message is dropped if the saga exists with the same input. Otherwise it fails.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large, or the silo of this process lacks the saga.</exception>
    [OverloadResolutionPriority(-1)]
    public static void StartSaga<TDefinition>(
        this DbContext context, string id, ISagaInput<TDefinition> input, bool dropIfStarted, IEnumerable<string>? tags = null)
        where TDefinition : SagaDefinition
        => context.StartSaga<TDefinition>(id, (object)input, dropIfStarted, tags);

    /// <summary>Starts a saga when the context is saved. A second start with its id fails.</summary>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input, of the definition's input type.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large, or the silo of this process lacks the saga.</exception>
    public static void StartSaga<TDefinition>(this DbContext context, string id, object input, IEnumerable<string>? tags = null)
        where TDefinition : SagaDefinition
        => context.StartSaga<TDefinition>(id, input, dropIfStarted: false, tags);

    /// <summary>Starts a saga when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input, of the definition's input type.</param>
    /// <param name="dropIfStarted">Whether the message is dropped if the saga exists with the same input. Otherwise it fails.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large, or the silo of this process lacks the saga.</exception>
    public static void StartSaga<TDefinition>(
        this DbContext context, string id, object input, bool dropIfStarted, IEnumerable<string>? tags = null)
        where TDefinition : SagaDefinition
    {
        var message = Messages.Start(SagaDefinition.NameOf(typeof(TDefinition)), id, RequestJson.Write(input), tags, dropIfStarted);
        LostValues.Refuse(input);
        OutboxWriter.Of(context).CheckAndAdd(context, message);
    }

    /// <summary>Starts a saga whose class is not available, such as one that is defined in JSON, when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input as JSON text.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large.</exception>
    public static void StartSaga(this DbContext context, string definition, string id, string input, IEnumerable<string>? tags = null)
        => context.StartSaga(definition, id, input, dropIfStarted: false, tags);

    /// <summary>Starts a saga whose class is not available, such as one that is defined in JSON, when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id, unique within its definition, such as an order number.</param>
    /// <param name="input">The input as JSON text.</param>
    /// <param name="dropIfStarted">Whether the message is dropped if the saga exists with the same input. Otherwise it fails.</param>
    /// <param name="tags">Tags to find the saga by.</param>
    /// <exception cref="ActorsException">The start is invalid or too large.</exception>
    public static void StartSaga(
        this DbContext context, string definition, string id, string input, bool dropIfStarted, IEnumerable<string>? tags = null)
        => OutboxWriter.Of(context).Add(context, Messages.Start(definition, id, input, tags, dropIfStarted));

    /// <summary>Sends a signal to a saga when the context is saved.</summary>
    /// <typeparam name="TDefinition">The saga class.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="signal">The signal's handle, such as a <see cref="SagaSignal{TPayload}"/> of the saga class.</param>
    /// <param name="payload">The payload, of the signal's type.</param>
    /// <param name="dropIfLate">Whether to drop the message if the saga has this signal or no longer takes it. Otherwise it fails.</param>
    /// <exception cref="ActorsException">The signal is invalid or too large, or the silo of this process lacks the saga.</exception>
    /// <exception cref="ArgumentException">The payload does not have the signal's type.</exception>
    public static void SignalSaga<TDefinition>(this DbContext context, string id, ISignal signal, object payload, bool dropIfLate = false)
        where TDefinition : SagaDefinition
    {
        ArgumentNullException.ThrowIfNull(signal);
        ArgumentNullException.ThrowIfNull(payload);
        if (!signal.PayloadType.IsInstanceOfType(payload))
        {
            throw new ArgumentException(
                $"The signal '{signal.Name}' cannot have a {payload.GetType().Name} as its payload. Use a {signal.PayloadType.Name}.",
                nameof(payload));
        }

        context.SignalSaga<TDefinition>(id, signal.Name, payload, dropIfLate);
    }

    /// <summary>Sends a signal to a saga when the context is saved.</summary>
    /// <typeparam name="TDefinition">The saga class.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload.</param>
    /// <exception cref="ActorsException">The signal is invalid or too large, or the silo of this process lacks the saga.</exception>
    public static void SignalSaga<TDefinition>(this DbContext context, string id, string name, object payload)
        where TDefinition : SagaDefinition
        => context.SignalSaga<TDefinition>(id, name, payload, dropIfLate: false);

    /// <summary>Sends a signal to a saga when the context is saved.</summary>
    /// <typeparam name="TDefinition">The saga class.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="dropIfLate">Whether to drop the message if the saga has this signal or no longer takes it. Otherwise it fails.</param>
    /// <exception cref="ActorsException">The signal is invalid or too large, or the silo of this process lacks the saga.</exception>
    public static void SignalSaga<TDefinition>(this DbContext context, string id, string name, object payload, bool dropIfLate)
        where TDefinition : SagaDefinition
    {
        var message = Messages.Signal(SagaDefinition.NameOf(typeof(TDefinition)), id, name, SagaJson.WriteSignal(payload), dropIfLate);
        LostValues.RefuseSignal(payload);
        OutboxWriter.Of(context).CheckAndAdd(context, message);
    }

    /// <summary>Sends a signal to a saga whose class is not available when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload as JSON text.</param>
    /// <exception cref="ActorsException">The signal is invalid or too large.</exception>
    public static void SignalSaga(this DbContext context, string definition, string id, string name, string payload)
        => context.SignalSaga(definition, id, name, payload, dropIfLate: false);

    /// <summary>Sends a signal to a saga whose class is not available when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload as JSON text.</param>
    /// <param name="dropIfLate">Whether to drop the message if the saga has this signal or no longer takes it. Otherwise it fails.</param>
    /// <exception cref="ActorsException">The signal is invalid or too large.</exception>
    public static void SignalSaga(this DbContext context, string definition, string id, string name, string payload, bool dropIfLate)
        => OutboxWriter.Of(context).Add(context, Messages.Signal(definition, id, name, payload, dropIfLate));

    /// <summary>Cancels a saga when the context is saved, after its start and the signals that were saved before.</summary>
    /// <typeparam name="TDefinition">The saga class.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="reason">The reason, which is kept in the saga's history. At most 500 characters.</param>
    /// <param name="dropIfLate">Whether the message is dropped if the saga can no longer be cancelled. Otherwise it fails.</param>
    /// <exception cref="ActorsException">The id or the reason is invalid, or the silo of this process lacks the saga.</exception>
    public static void CancelSaga<TDefinition>(this DbContext context, string id, string? reason = null, bool dropIfLate = false)
        where TDefinition : SagaDefinition
    {
        var message = Messages.Cancel(SagaDefinition.NameOf(typeof(TDefinition)), id, reason, dropIfLate);
        OutboxWriter.Of(context).CheckAndAdd(context, message);
    }

    /// <summary>Cancels a saga whose class is not available when the context is saved.</summary>
    /// <param name="context">The context.</param>
    /// <param name="definition">The definition's name.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="reason">The reason, which is kept in the saga's history. At most 500 characters.</param>
    /// <param name="dropIfLate">Whether the message is dropped if the saga can no longer be cancelled. Otherwise it fails.</param>
    /// <exception cref="ActorsException">The name, the id or the reason is invalid.</exception>
    public static void CancelSaga(this DbContext context, string definition, string id, string? reason = null, bool dropIfLate = false)
        => OutboxWriter.Of(context).Add(context, Messages.Cancel(definition, id, reason, dropIfLate));

    /// <summary>
    /// Sends a command to an entity when the context is saved. Its reply is not returned, and a refusal fails the message.
    /// </summary>
    /// <typeparam name="TEntity">The entity class. The compiler takes it from the command.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The entity's id.</param>
    /// <param name="command">The command, with at most 1,048,576 characters of JSON.</param>
    /// <exception cref="ActorsException">
    /// The command is invalid or too large, or the silo of this process lacks the entity type.
    /// </exception>
    public static void SendCommand<TEntity>(this DbContext context, string id, ICommand<TEntity> command)
    {
        var body = RequestJson.Write(command);
        LostValues.Refuse(command);
        var message = Messages.Command(TargetAttribute.KindOf(typeof(TEntity)), id, WireNames.Of(command.GetType()), body);
        OutboxWriter.Of(context).CheckAndAdd(context, message);
    }
}
