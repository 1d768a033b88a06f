using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Actors.Commands;
using Actors.Records;

namespace Actors.Entities;

/// <summary>A command that was read from JSON and can be passed to its handler.</summary>
internal abstract class EntityCommand
{
    /// <summary>The user's command.</summary>
    internal abstract object Value { get; }

    /// <summary>Returns a refusal if the handler's type of state cannot read the stored one, or null.</summary>
    internal virtual Refusal? Validate(EntityValue? state) => null;

    /// <summary>Calls the user's handler and validates what it returns. Nothing is changed yet.</summary>
    internal abstract EntityOutcome Handle(string id, EntityValue? state, DateTimeOffset now, ImmutableList<StoredTimer>? timers = null);
}

internal sealed class EntityCommand<TEntity, TState, TCommand, TReply>(string body, Func<string, TCommand> read) : EntityCommand
    where TEntity : Entity<TState>, IHandle<TCommand, TReply>, new()
    where TState : class, new()
    where TCommand : ICommand<TEntity>
    where TReply : notnull
{
    // The state is visible to derived classes only.
    private static readonly Func<Entity<TState>, TState> StateOf = typeof(Entity<TState>)
        .GetProperty("State", BindingFlags.Instance | BindingFlags.NonPublic)!.GetMethod!.CreateDelegate<Func<Entity<TState>, TState>>();

    private const string LostChange = "It has changed the state, but Reply(...) does not store it. Return Update(State, ...), or change a copy.";

    private readonly TCommand _command = read(body);

    internal override object Value => _command;

    internal override Refusal? Validate(EntityValue? state) => state?.Validate<TState>();

    internal override EntityOutcome Handle(string id, EntityValue? state, DateTimeOffset now, ImmutableList<StoredTimer>? timers = null)
    {
        var context = new EntityContext<TState>(id, state?.As<TState>(), now) { Timers = TimerList.DueTimes(timers) };
        var entity = new TEntity { Context = context };

        // A handler may run more than once. If it can change the command, each run gets its own copy.
        var result = entity.Handle(Immutability.Of<TCommand>() ? _command : read(body));
        var fault = result is null ? "The result is null." : HandlerResults.Validate(result) ?? ValidateState(result.State)
            ?? ValidateTimers(result) ?? ValidateSends(result)
            ?? (result is { Change: HandlerChange.Keep, Refusal: null } && HasChanged(entity, state) ? LostChange : null);
        if (fault is not null)
        {
            throw new InvalidOperationException($"{typeof(TEntity).Name}.Handle({typeof(TCommand).Name}) returned an invalid result. {fault}");
        }

        var next = result!.State is TState changed ? EntityValue.Of(changed, state) : null;
        return new EntityOutcome(result, next, result.Refusal is null ? ActorsJson.Write(result.Reply) : "");
    }

    /// <summary>Whether the handler has changed a mutable state.</summary>
    private static bool HasChanged(TEntity entity, EntityValue? before)
    {
        if (Immutability.Of<TState>()) return false;
        var (old, now) = (Write(Read()), Write(StateOf(entity)));

        // Some states differ each time that they are read, for example by a time or a new Guid.
        return old != now && old == Write(Read());

        TState Read() => before?.As<TState>() ?? new TState();

        static string Write(TState state) => StateJson.WriteWhole(state, typeof(TState));
    }

    private static string? ValidateTimers(HandlerResult result)
    {
        foreach (var timer in result.Timers)
        {
            if (result.Change == HandlerChange.Keep)
            {
                return "It sets or cancels a timer without a change. Return Update(State, ...) with the timer.";
            }

            if (timer.Command is not { } command) continue;
            if (result.Change == HandlerChange.Remove)
            {
                return "It sets a timer for an entity that it removes. Timers end with their entity.";
            }

            if (HandledCommands<TEntity>.Types.Contains(command.GetType())) continue;
            return $"The timer '{timer.Name}' has a {command.GetType().Name}, which this entity does not handle. Use its own commands.";
        }

        return null;
    }

    private static string? ValidateSends(HandlerResult result) => result switch
    {
        { Sends.IsEmpty: true } => null,
        { Refusal: not null } => "It refuses the command, and so cannot send or start anything. Return Update(State, ...) instead.",
        { Change: HandlerChange.Keep } => "It has a send or a job without a change. Return Update(State, ...) with it.",
        _ => null,
    };

    private static string? ValidateState(object? state) => state switch
    {
        null => null,
        TState => ComparerCheck.Explain(state, typeof(TState)),
        _ => $"The state is a {state.GetType().Name} and must be a {typeof(TState).Name}.",
    };
}

/// <summary>The commands that an entity class handles.</summary>
internal static class HandledCommands<TEntity>
{
    internal static readonly ImmutableHashSet<Type> Types =
    [
        .. typeof(TEntity).GetInterfaces()
            .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IHandle<,>))
            .Select(face => face.GetGenericArguments()[0]),
    ];
}

/// <summary>A handler's result, the new state if there is one, and the reply as JSON text ("" for a refusal).</summary>
internal readonly record struct EntityOutcome(HandlerResult Result, EntityValue? State, string Reply);

/// <summary>Validates what handlers return.</summary>
internal static class HandlerResults
{
    // What is wrong with each type of event, or null. Events appear only in the code of handlers, so they cannot be validated at start-up.
    private static readonly ConcurrentDictionary<Type, string?> EventFaults = new();

    /// <summary>Returns what is wrong with the result, or null.</summary>
    internal static string? Validate(HandlerResult result)
    {
        if (result.Refusal is { } refusal && Names.ValidateType("refusal code", refusal.Code) is { } code) return code.Detail;
        if (result.Tags is { } tags && EntityRules.ValidateTags(tags) is { } wrongTags) return wrongTags.Detail;
        var ttl = result.Ttl == Timeout.InfiniteTimeSpan ? null : result.Ttl;
        if (ttl is not null && EntityRules.ValidateTtl(ttl.Value.TotalSeconds) is { } wrongTtl) return wrongTtl.Detail;
        if (result.Change == HandlerChange.Keep && result.Refusal is null && !result.Events.IsEmpty)
        {
            return "It has an event but no change. Return Update(...) or Remove(...) with the event.";
        }

        return result.Events.Select(Validate).FirstOrDefault(fault => fault is not null);
    }

    private static string? Validate(HandlerEvent @event)
    {
        if (Names.ValidateType("event type", @event.Type) is { } name) return name.Detail;
        var fault = EventFaults.GetOrAdd(
            @event.Data.GetType(),
            type => JsonRoundTrip.Explain(type, StateJson.Options) is { Count: > 0 } lost ? string.Join(". ", lost) : null);
        return fault is null ? null : $"The event '{@event.Type}' cannot be stored as JSON: {fault}.";
    }
}
