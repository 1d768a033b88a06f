using Actors.Commands;
using Actors.Entities;

namespace Actors.Security;

/// <summary>
/// A built-in entity: a token that a service has accepted, so that it is not accepted again. It lives until the token has ended. The database's clock decides
/// both, so there is no moment between them.
/// </summary>
[Entity(TypeName, Shared = true)]
internal sealed class UsedToken : Entity<UsedTokenState>, IHandle<UsedToken.Use, bool>
{
    /// <summary>The entity type.</summary>
    public const string TypeName = "used-token";

    /// <summary>Uses the token. The reply is whether this was the first time, and in time.</summary>
    public HandlerResult<bool> Handle(Use command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Exists || command.Until <= Now ? Reply(false) : Update(new UsedTokenState(), true).ExpiringIn(command.Until - Now + Margin);
    }

    /// <summary>The silos' estimates of the database's time can differ a little.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    /// <summary>Uses the token.</summary>
    /// <param name="Until">When the token can no longer be used.</param>
    public sealed record Use(DateTimeOffset Until) : ICommand<UsedToken, bool>;
}

/// <summary>Nothing but the entity's existence is of interest.</summary>
internal sealed record UsedTokenState;
