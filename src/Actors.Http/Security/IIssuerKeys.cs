using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>The public keys of an issuer.</summary>
internal interface IIssuerKeys
{
    /// <summary>Returns the keys, or null if they could never be read.</summary>
    Task<IReadOnlyList<SecurityKey>?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns the keys after none of them has fitted a token. If they were not read again, this is the same list.</summary>
    Task<IReadOnlyList<SecurityKey>> RefreshAsync(CancellationToken cancellationToken);
}
