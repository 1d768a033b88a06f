using Actors;
using Actors.Commands;
using Actors.Entities;
using Actors.Erasure;
using Actors.Sagas;

namespace Shop;

/// <summary>A customer. Their id must not be personal data itself, because it outlasts their erasure.</summary>
[Entity("customer")]
public sealed class Customer : Entity<CustomerState>, IHandle<Register, CustomerState>
{
    /// <summary>The tag to start a customer's sagas with, so that they can be found and erased.</summary>
    public static string TagOf(string id) => $"customer:{id}";

    /// <summary>Erases a customer and their sagas. Returns the number of sagas that have not ended: call it again when they have.</summary>
    public static async Task<long> EraseAsync(ActorsClient actors, string id, string reason)
    {
        ArgumentNullException.ThrowIfNull(actors);
        var options = new PurgeOptions { Reason = reason };
        PurgeResult sagas = await actors.Sagas.PurgeAsync(new ListSagas { Tag = TagOf(id) }, options);
        await actors.Entities.Get<Customer>(id).PurgeAsync(options);
        return sagas.Unfinished;
    }

    public HandlerResult<CustomerState> Handle(Register command)
    {
        if (string.IsNullOrWhiteSpace(command.Name)) return Refuse("invalid-name", "The name is missing.");
        if (!command.Mail.Contains('@', StringComparison.Ordinal))
        {
            return Refuse("invalid-mail", $"'{command.Mail}' is not a mail address.");
        }

        var customer = new CustomerState { Name = command.Name, Mail = command.Mail };
        return customer == State ? Reply(customer) : Update(customer, customer).Emit(new CustomerRegistered(command.Name, command.Mail));
    }
}

/// <summary>Creates a customer, or changes their name and address.</summary>
/// <param name="Name">The full name.</param>
/// <param name="Mail">The mail address.</param>
public sealed record Register(string Name, string Mail) : ICommand<Customer, CustomerState>;

/// <summary>What is stored for each customer. It is also the reply.</summary>
public sealed record CustomerState
{
    /// <summary>The full name.</summary>
    public string Name { get; init; } = "";

    /// <summary>The mail address.</summary>
    public string Mail { get; init; } = "";
}

/// <summary>A customer was created, or has another name or address.</summary>
/// <param name="Name">The full name.</param>
/// <param name="Mail">The mail address.</param>
public sealed record CustomerRegistered(string Name, string Mail);
