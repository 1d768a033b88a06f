namespace Actors.Commands;

#pragma warning disable CA1040 // The interfaces tie a command to its entity and its reply, so that the compiler can check both.

/// <summary>
/// A command of <typeparamref name="TEntity"/>. A record that implements only this interface has no reply:
/// <code>
/// public sealed record Suspend(string Reason) : ICommand&lt;Account&gt;;
/// </code>
/// A command with a reply implements <see cref="ICommand{TEntity, TReply}"/>.
/// </summary>
/// <typeparam name="TEntity">The entity class, such as <c>Stock</c>.</typeparam>
public interface ICommand<in TEntity>;

/// <summary>
/// A command of <typeparamref name="TEntity"/>: a plain record that is sent as JSON. The command's name is the record's name in kebab
/// case, here <c>restock</c>:
/// <code>
/// public sealed record Restock(int Quantity) : ICommand&lt;Stock, StockLevel&gt;;
/// </code>
/// </summary>
/// <typeparam name="TEntity">The entity class, such as <c>Stock</c>.</typeparam>
/// <typeparam name="TReply">The reply, also a plain record.</typeparam>
public interface ICommand<in TEntity, TReply> : ICommand<TEntity>
    where TReply : notnull;
