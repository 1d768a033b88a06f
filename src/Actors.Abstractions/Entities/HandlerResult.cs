using System.Collections.Immutable;
using Actors.Commands;
using Actors.Jobs;

namespace Actors.Entities;

/// <summary>The result of a handler; see <see cref="HandlerResult{TReply}"/>.</summary>
public abstract record HandlerResult
{
    private protected HandlerResult()
    {
    }

    /// <summary>What happens to the entity.</summary>
    public HandlerChange Change { get; init; } = HandlerChange.Keep;

    /// <summary>The new state if <see cref="Change"/> is <see cref="HandlerChange.Write"/>.</summary>
    public object? State { get; init; }

    /// <summary>Why the command was refused; null if it was not.</summary>
    public HandlerRefusal? Refusal { get; init; }

    /// <summary>Events that are published with the change. A result without a change can have events only if it is a refusal.</summary>
    public ImmutableArray<HandlerEvent> Events
    {
        get => EventList.Items;
        init => EventList = AppendList<HandlerEvent>.Of(value);
    }

    /// <summary>The new tags, at most 32 with 200 characters each; null keeps the current tags.</summary>
    public ImmutableArray<string>? Tags { get; init; }

    /// <summary>
    /// The new time to live from now on; null keeps the current one, and <see cref="Timeout.InfiniteTimeSpan"/> removes it.
    /// </summary>
    public TimeSpan? Ttl { get; init; }

    /// <summary>The timers that are set or cancelled with the change, in order. A result without a change cannot have any.</summary>
    public ImmutableArray<HandlerTimer> Timers
    {
        get => TimerList.Items;
        init => TimerList = AppendList<HandlerTimer>.Of(value);
    }

    /// <summary>The commands and signals that are sent, and the sagas and jobs that are started, after the change. In order.</summary>
    public ImmutableArray<HandlerSend> Sends
    {
        get => SendList.Items;
        init => SendList = AppendList<HandlerSend>.Of(value);
    }

    private protected AppendList<HandlerEvent> EventList { get; init; } = AppendList<HandlerEvent>.Empty;

    private protected AppendList<HandlerTimer> TimerList { get; init; } = AppendList<HandlerTimer>.Empty;

    private protected AppendList<HandlerSend> SendList { get; init; } = AppendList<HandlerSend>.Empty;

    /// <summary>Converts a refusal to a result, so that handlers without a reply can return it.</summary>
    public static implicit operator HandlerResult(HandlerRefusal refusal)
    {
        HandlerResult<NoCommandReply> result = refusal;
        return result;
    }
}

/// <summary>
/// The result of a handler: the reply, the new state and the events. The methods of <see cref="Entity{TState}"/> create it.
/// </summary>
public sealed record HandlerResult<TReply> : HandlerResult
    where TReply : notnull
{
    /// <summary>The reply; the default value if the command was refused.</summary>
    public TReply? Reply { get; init; }

    /// <summary>Publishes an event with the change. The event is a plain record, and its name in kebab case is the event's type.</summary>
    public HandlerResult<TReply> Emit(object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return Emit(WireNames.Of(@event.GetType()), @event);
    }

    /// <summary>Publishes an event of a given type with the change.</summary>
    /// <param name="type">The type in kebab case, in the past tense, such as "order-confirmed".</param>
    /// <param name="data">The event: a plain record.</param>
    public HandlerResult<TReply> Emit(string type, object data) => With(new HandlerEvent(type, data, LatestOnly: false));

    /// <summary>
    /// Publishes an event. If several commands share a commit, only the last event of this type is published, which saves space for busy
    /// entities.
    /// </summary>
    public HandlerResult<TReply> EmitLatest(object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return With(new HandlerEvent(WireNames.Of(@event.GetType()), @event, LatestOnly: true));
    }

    /// <summary>Replaces the tags that the entity can be found by.</summary>
    public HandlerResult<TReply> Tagged(params ImmutableArray<string> tags) => this with { Tags = tags };

    /// <summary>Sets the time to live from now on, 1 s to ten years. It replaces that of the entity type.</summary>
    public HandlerResult<TReply> ExpiringIn(TimeSpan ttl) => this with { Ttl = ttl };

    /// <summary>Removes the time to live, also that of the entity type, until <see cref="ExpiringIn"/> sets one again.</summary>
    public HandlerResult<TReply> NeverExpiring() => this with { Ttl = Timeout.InfiniteTimeSpan };

    /// <summary>Sets a timer, which sends a command to this entity once. It replaces a timer of the same name.</summary>
    /// <param name="name">The timer's name within the entity: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="delay">The time from now, up to ten years. With zero or less, the timer fires as soon as possible.</param>
    /// <param name="command">A command that this entity handles.</param>
    public HandlerResult<TReply> Schedule<TEntity>(string name, TimeSpan delay, ICommand<TEntity> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return With(new HandlerTimer(name) { Command = command, Delay = delay });
    }

    /// <summary>Sets a timer, which sends a command to this entity once. It replaces a timer of the same name.</summary>
    /// <param name="name">The timer's name within the entity: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="at">The time, up to ten years from now. If it is in the past, the timer fires as soon as possible.</param>
    /// <param name="command">A command that this entity handles.</param>
    public HandlerResult<TReply> Schedule<TEntity>(string name, DateTimeOffset at, ICommand<TEntity> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return With(new HandlerTimer(name) { Command = command, At = at });
    }

    /// <summary>Cancels the timer of this name, if there is one.</summary>
    public HandlerResult<TReply> Unschedule(string name) => With(new HandlerTimer(name));

    /// <summary>
    /// Sends a command to an entity. It is stored with the change, takes effect once, and is retried until that entity accepts it.
    /// Commands to the same entity arrive in order.
    /// </summary>
    /// <typeparam name="TEntity">The class of the entity that gets the command.</typeparam>
    /// <param name="id">That entity's id.</param>
    /// <param name="command">The command. Its reply is discarded.</param>
    public HandlerResult<TReply> Send<TEntity>(string id, ICommand<TEntity> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return With(new HandlerSend(typeof(TEntity), id, command));
    }

    /// <summary>Starts a saga. The start is stored with the change, and is retried until the saga exists.</summary>
    /// <typeparam name="TSaga">The saga class.</typeparam>
    /// <param name="id">The saga's id. If another start has used it, the send fails, even if the input is the same.</param>
    /// <param name="input">The input: a record that implements <c>ISagaInput&lt;TSaga&gt;</c>.</param>
    public HandlerResult<TReply> Start<TSaga>(string id, IStartInput<TSaga> input)
    {
        ArgumentNullException.ThrowIfNull(input);
        return With(new HandlerSend(typeof(TSaga), id, input));
    }

    /// <summary>Enqueues a job. That is stored with the change, and is retried until the job exists.</summary>
    /// <param name="input">The job's input.</param>
    /// <param name="options">
    /// The job's id or key, its time and at most 15 tags. If another job has the id, the send fails, even if the input is the same.
    /// </param>
    public HandlerResult<TReply> Enqueue(object input, JobOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(input);
        return With(new HandlerSend(input.GetType(), JobRequest.IdOf(options), input) { Job = options ?? new JobOptions() });
    }

    /// <summary>
    /// Sends a signal to a saga. It is stored with the change, and arrives once, after this entity's earlier sends to that saga. If the
    /// saga refuses it, the send fails.
    /// </summary>
    /// <typeparam name="TSaga">The saga class.</typeparam>
    /// <param name="id">The saga's id.</param>
    /// <param name="signal">The signal's handle.</param>
    /// <param name="payload">The payload.</param>
    /// <exception cref="ArgumentException">The payload has another type than the handle.</exception>
    public HandlerResult<TReply> Signal<TSaga>(string id, ISignal signal, object payload)
    {
        ArgumentNullException.ThrowIfNull(signal);
        ArgumentNullException.ThrowIfNull(payload);
        if (signal.PayloadType.IsInstanceOfType(payload)) return Signal<TSaga>(id, signal.Name, payload);
        throw new ArgumentException(
            $"The signal '{signal.Name}' cannot have a {payload.GetType().Name} as its payload. Use a {signal.PayloadType.Name}.",
            nameof(payload));
    }

    /// <inheritdoc cref="Signal{TSaga}(string, ISignal, object)" path="/summary"/>
    /// <typeparam name="TSaga">The saga class.</typeparam>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload.</param>
    public HandlerResult<TReply> Signal<TSaga>(string id, string name, object payload)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(payload);
        return With(new HandlerSend(typeof(TSaga), id, payload) { Signal = name });
    }

    /// <summary>Sends a signal to a saga whose definition has no class, because it is in JSON.</summary>
    /// <param name="definition">The name of the definition.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="name">The signal's name.</param>
    /// <param name="payload">The payload.</param>
    public HandlerResult<TReply> Signal(string definition, string id, string name, object payload)
    {
        ArgumentNullException.ThrowIfNull(definition);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(payload);
        return With(new HandlerSend(typeof(object), id, payload) { Signal = name, Definition = definition });
    }

    /// <summary>Converts a refusal to a result, so that handlers can return it.</summary>
    public static implicit operator HandlerResult<TReply>(HandlerRefusal refusal)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        return new HandlerResult<TReply>
        {
            Change = refusal.Recorded is null ? HandlerChange.Keep : HandlerChange.Write,
            State = refusal.Recorded,
            Refusal = refusal,
            Events = refusal.Events,
        };
    }

    private HandlerResult<TReply> With(HandlerEvent @event) => this with { EventList = EventList.Add(@event) };

    private HandlerResult<TReply> With(HandlerTimer timer) => this with { TimerList = TimerList.Add(timer) };

    private HandlerResult<TReply> With(HandlerSend send) => this with { SendList = SendList.Add(send) };
}

/// <summary>What a handler's result does to the entity.</summary>
public enum HandlerChange
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>The entity does not change.</summary>
    Keep = 1,

    /// <summary>The entity gets a new state.</summary>
    Write = 2,

    /// <summary>The entity is deleted.</summary>
    Remove = 3,
}

/// <summary>An event that is published with the change.</summary>
/// <param name="Type">The type in kebab case, in the past tense.</param>
/// <param name="Data">The event: a plain record.</param>
/// <param name="LatestOnly">Whether only the last event of this type in a commit is published.</param>
public sealed record HandlerEvent(string Type, object Data, bool LatestOnly);

/// <summary>A timer that is set or cancelled with the change.</summary>
/// <param name="Name">The timer's name within its entity.</param>
public sealed record HandlerTimer(string Name)
{
    /// <summary>The command that the timer sends; null cancels the timer.</summary>
    public object? Command { get; init; }

    /// <summary>The time from now until the timer fires, unless <see cref="At"/> is set.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>When the timer fires; null if <see cref="Delay"/> says so.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>A command or a signal that is sent, a saga that is started, or a job that is enqueued, after the change.</summary>
/// <param name="Target">The class of the entity or the saga, or the type of the job's input.</param>
/// <param name="Id">The id of the entity, the saga or the job.</param>
/// <param name="Message">The command, the input of the saga or the job, or the signal's payload.</param>
public sealed record HandlerSend(Type Target, string Id, object Message)
{
    /// <summary>The name of the signal; null for a command or a start.</summary>
    public string? Signal { get; init; }

    /// <summary>The saga's definition if the handler has named it. <see cref="Target"/> is then <see cref="object"/>.</summary>
    public string? Definition { get; init; }

    /// <summary>The options of a job; null for other sends.</summary>
    public JobOptions? Job { get; init; }
}

/// <summary>Why a handler refused a command. A refusal changes nothing unless it is <see cref="Recording{TState}"/> a state.</summary>
/// <param name="Code">A stable code in kebab case for the caller's program.</param>
/// <param name="Detail">A message that says what is wrong and what to do.</param>
public sealed record HandlerRefusal(string Code, string Detail)
{
    /// <summary>The state to store with the refusal; null to store nothing.</summary>
    public object? Recorded { get; init; }

    /// <summary>Events that are published with the refusal.</summary>
    public ImmutableArray<HandlerEvent> Events { get; init; } = [];

    /// <summary>
    /// Stores a state with the refusal, for example that a card was declined. That is impossible if the caller retries the request after
    /// this code, as sends, the outbox and subscriptions do, and steps of sagas can. The command then fails with
    /// <see cref="ActorsErrorCode.HandlerFailed"/>.
    /// </summary>
    public HandlerRefusal Recording<TState>(TState state)
        where TState : class
        => this with { Recorded = state };

    /// <summary>Publishes an event with the refusal. Like <see cref="Recording{TState}"/>, it needs a caller that does not retry.</summary>
    public HandlerRefusal Emit(object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return this with { Events = Events.Add(new HandlerEvent(WireNames.Of(@event.GetType()), @event, LatestOnly: false)) };
    }
}
