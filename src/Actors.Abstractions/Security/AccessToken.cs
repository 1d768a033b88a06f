using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Security;

/// <summary>
/// A built-in entity: a token of the HTTP API. Only the digest of its secret is stored. It expires with the token, and deleting it revokes the token.
/// The HTTP API reaches it through /v1/tokens only, where nobody can grant more than they have.
/// </summary>
[Entity(TypeName, Shared = true)]
public sealed class AccessToken : Entity<AccessTokenState>, IHandle<AccessToken.Create, AccessTokenState>, IHandle<AccessToken.Revoke, AccessTokenRevoked>
{
    /// <summary>The entity type.</summary>
    public const string TypeName = "access-token";

    /// <summary>Creates the token. A token that exists stays as it is.</summary>
    public HandlerResult<AccessTokenState> Handle(Create command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Exists
            ? Refuse("token-exists", $"There is already a token '{Id}'. Create another one.")
            : Update(command.Token, command.Token).ExpiringIn(command.Token.ExpiresAt - Now).Emit(new TokenCreated(command.Token.Name, command.Token.Rights));
    }

    /// <summary>Deletes the token. Deleting a token that does not exist succeeds too.</summary>
    public HandlerResult<AccessTokenRevoked> Handle(Revoke command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Exists ? Remove(new AccessTokenRevoked(true)).Emit(new TokenRevoked(State.Name)) : Reply(new AccessTokenRevoked(false));
    }

    /// <summary>Creates a token.</summary>
    /// <param name="Token">The token.</param>
    public sealed record Create(AccessTokenState Token) : ICommand<AccessToken, AccessTokenState>;

    /// <summary>Deletes a token.</summary>
    public sealed record Revoke : ICommand<AccessToken, AccessTokenRevoked>;

    /// <summary>The event "token-created".</summary>
    /// <param name="Name">The token's name.</param>
    /// <param name="Rights">What its user may do.</param>
    public sealed record TokenCreated(string Name, ImmutableArray<string> Rights);

    /// <summary>The event "token-revoked".</summary>
    /// <param name="Name">The token's name.</param>
    public sealed record TokenRevoked(string Name);
}

/// <summary>What is stored for each token.</summary>
public sealed record AccessTokenState
{
    /// <summary>The name of its user.</summary>
    public string Name { get; init; } = "";

    /// <summary>The SHA-256 of the token in hexadecimal digits.</summary>
    public string Digest { get; init; } = "";

    /// <summary>What its user may do, such as "locks:write:orders.*".</summary>
    public ImmutableArray<string> Rights { get; init; } = [];

    /// <summary>The name of the caller who created it.</summary>
    public string CreatedBy { get; init; } = "";

    /// <summary>The id of the token with which it was created. If that is revoked, this one ends too.</summary>
    public string? Parent { get; init; }

    /// <summary>When it was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>When it ends.</summary>
    public DateTimeOffset ExpiresAt { get; init; }
}

/// <summary>The reply to <see cref="AccessToken.Revoke"/>.</summary>
/// <param name="Existed">Whether there was such a token.</param>
public sealed record AccessTokenRevoked(bool Existed);
