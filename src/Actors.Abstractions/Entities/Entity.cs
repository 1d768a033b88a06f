using System.Collections.Immutable;
using Actors.Commands;

namespace Actors.Entities;

/// <summary>
/// The base of entity classes. An entity has a state, and commands change it one at a time. Implement
/// <see cref="IHandle{TCommand, TReply}"/> for each command:
/// <code>
/// [Entity("stock")]
/// public sealed class Stock : Entity&lt;StockState&gt;, IHandle&lt;Restock, int&gt;
/// {
///     public HandlerResult&lt;int&gt; Handle(Restock command)
///     {
///         if (command.Quantity &lt; 1) return Refuse("invalid-quantity", "The quantity must be at least 1.");
///         var next = State with { Available = State.Available + command.Quantity };
///         return Update(next, next.Available);
///     }
/// }
///
/// public sealed record Restock(int Quantity) : ICommand&lt;Stock, int&gt;;
///
/// public sealed record StockState
/// {
///     public int Available { get; init; }
/// }
/// </code>
/// Register the class with <c>AddEntity&lt;Stock&gt;()</c>. To test a handler, call it:
/// <code>
/// var result = new Stock { Context = new("apple", new StockState { Available = 5 }) }.Handle(new Restock(2));
/// </code>
/// </summary>
/// <typeparam name="TState">
/// The state: an immutable record that is stored as JSON. An entity that does not exist yet has the state <c>new TState()</c>.
/// </typeparam>
public abstract class Entity<TState>
    where TState : class, new()
{
    /// <summary>The entity's id and state when the command arrives.</summary>
    public EntityContext<TState> Context { get; init; } = new();

    /// <summary>The entity's id.</summary>
    protected string Id => Context.Id;

    /// <summary>Whether the entity already exists.</summary>
    protected bool Exists => Context.State is not null;

    /// <summary>The state before the command. It is <c>new TState()</c> if the entity does not exist yet.</summary>
    /// <remarks>
    /// Do not modify it. A state that is not immutable is copied for each command, which is slower. If a handler modifies that copy and
    /// returns <c>Reply</c>, the command fails.
    /// </remarks>
    protected TState State => field ??= Context.State ?? new TState();

    /// <summary>The current time of the database's clock.</summary>
    /// <remarks>It can lag by as long as it took to load the entity from the database.</remarks>
    protected DateTimeOffset Now => Context.Now;

    /// <summary>Stores a new state. The caller gets the reply when the state is durable.</summary>
    protected static HandlerResult<TReply> Update<TReply>(TState state, TReply reply)
        where TReply : notnull
    {
        ArgumentNullException.ThrowIfNull(state);
        return new HandlerResult<TReply> { Change = HandlerChange.Write, State = state, Reply = reply };
    }

    // The optional parameter keeps these three from colliding with helpers of entity classes, which often have an Update(state).

    /// <summary>Stores a new state, for a command without a reply: <c>Update(state)</c>.</summary>
    protected static HandlerResult<NoCommandReply> Update(TState state, NoCommandReply? reply = null)
        => Update<NoCommandReply>(state, reply ?? NoCommandReply.Value);

    /// <summary>Accepts a command without a reply, and changes nothing: <c>Reply()</c>.</summary>
    protected static HandlerResult<NoCommandReply> Reply(NoCommandReply? reply = null)
        => Reply<NoCommandReply>(reply ?? NoCommandReply.Value);

    /// <summary>Deletes the entity, for a command without a reply: <c>Remove()</c>.</summary>
    protected static HandlerResult<NoCommandReply> Remove(NoCommandReply? reply = null)
        => Remove<NoCommandReply>(reply ?? NoCommandReply.Value);

    /// <summary>Replies without a change.</summary>
    protected static HandlerResult<TReply> Reply<TReply>(TReply reply)
        where TReply : notnull
        => new() { Reply = reply };

    /// <summary>Deletes the entity. The caller gets the reply when the deletion is durable.</summary>
    protected static HandlerResult<TReply> Remove<TReply>(TReply reply)
        where TReply : notnull
        => new() { Change = HandlerChange.Remove, Reply = reply };

    /// <summary>Refuses the command.</summary>
    /// <param name="code">A stable code for the caller's program, such as "out-of-stock": 1 to 100 characters of a-z, 0-9 and '-'.</param>
    /// <param name="detail">A message that says what is wrong and what to do.</param>
    protected static HandlerRefusal Refuse(string code, string detail) => new(code, detail);
}

/// <summary>An entity's id and state when a command arrives. Tests create it; otherwise the silo does.</summary>
/// <param name="Id">The entity's id.</param>
/// <param name="State">The state, or null if the entity does not exist yet.</param>
/// <param name="Now">The current time of the database's clock.</param>
public sealed record EntityContext<TState>(string Id = "", TState? State = null, DateTimeOffset Now = default)
    where TState : class
{
    /// <summary>
    /// When each of the entity's timers is due, by its name. A timer that is firing is no longer among them. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Timers { get; init; } = ImmutableDictionary<string, DateTimeOffset>.Empty;
}

/// <summary>Implemented by an <see cref="Entity{TState}"/> for each command that it handles.</summary>
/// <typeparam name="TCommand">The command: a plain record that implements <c>ICommand&lt;TEntity, TReply&gt;</c>.</typeparam>
/// <typeparam name="TReply">The reply: also a plain record, or a value.</typeparam>
public interface IHandle<in TCommand, TReply>
    where TCommand : notnull
    where TReply : notnull
{
    /// <summary>
    /// Decides what the command does. The handler may run more than once for one command, so it must have no side effects and must use only
    /// the entity and the command.
    /// </summary>
    HandlerResult<TReply> Handle(TCommand command);
}

/// <summary>Implemented by an <see cref="Entity{TState}"/> for each command that has no reply.</summary>
/// <typeparam name="TCommand">The command: a plain record that implements <c>ICommand&lt;TEntity&gt;</c>.</typeparam>
public interface IHandle<TCommand> : IHandle<TCommand, NoCommandReply>
    where TCommand : notnull
{
    /// <inheritdoc cref="IHandle{TCommand, TReply}.Handle"/>
    new HandlerResult Handle(TCommand command);

#pragma warning disable CA1033 // Only the silo calls it. Derived classes call the handler above.
    HandlerResult<NoCommandReply> IHandle<TCommand, NoCommandReply>.Handle(TCommand command) => Handle(command) switch
    {
        // The silo reports a result that is null.
        null => null!,
        HandlerResult<NoCommandReply> result => result,
        _ => throw new InvalidOperationException(
            $"The command {typeof(TCommand).Name} has no reply, but its handler returned one. Return Update(state), Reply() or Remove()."),
    };
#pragma warning restore CA1033
}
