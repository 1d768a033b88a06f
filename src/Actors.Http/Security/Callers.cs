using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Threading.RateLimiting;
using Actors.Requests;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Security;

/// <summary>Finds out who shows a token, and creates tokens.</summary>
internal sealed class Callers : IDisposable
{
    /// <summary>The name of the owner. No other caller can give it to a token.</summary>
    internal const string Owner = "owner";

    private const string Mark = "act_";
    private const int IdBytes = 8;
    private const int SecretBytes = 32;
    private const int KnownMax = 10_000;
    private const int WaitingMax = 200;

    /// <summary>Each level is another one to look up.</summary>
    private const int LevelsMax = 10;

    /// <summary>A token that was revoked works for as long in other processes.</summary>
    internal static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RefusalDelay = TimeSpan.FromSeconds(1);

    private readonly TokenBucketRateLimiter _promptRefusals = new(new() { TokenLimit = 100, TokensPerPeriod = 10, ReplenishmentPeriod = TimeSpan.FromSeconds(1) });
    private readonly ConcurrentDictionary<string, Check> _known = new(StringComparer.Ordinal);
    private readonly ConcurrencyLimiter _places = new(new() { PermitLimit = Environment.ProcessorCount * 2, QueueLimit = WaitingMax });
    private readonly ActorsClient _actors;
    private readonly TimeProvider _time;
    private readonly Issuers _issuers;
    private readonly byte[]? _owner;

    public Callers(IOptions<SecurityOptions> options, ActorsClient actors, TimeProvider time, ILogger<Callers> logger)
    {
        (_actors, _time, _issuers, AreChecked) = (actors, time, new Issuers(options, time, logger), options.Value.IsOn);
        if (options.Value.OwnerTokenFile is not null) _owner = SHA256.HashData(Encoding.UTF8.GetBytes(options.Value.ReadOwnerToken()));
    }

    /// <summary>Whether callers must show who they are.</summary>
    internal bool AreChecked { get; }

    /// <summary>Whether it is the owner's token, or has the form of those that this class creates.</summary>
    internal bool IsOurs(string token) => IdOf(token) is not null || IsOwner(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    private bool IsOwner(byte[] digest) => _owner is not null && CryptographicOperations.FixedTimeEquals(digest, _owner);

    /// <summary>Returns whose token it is, or null if it is nobody's.</summary>
    /// <exception cref="ActorsException">It cannot be checked at the moment.</exception>
    internal async Task<Caller?> FindAsync(string token, CancellationToken cancellationToken)
        => (await AuthenticateAsync(token, cancellationToken).ConfigureAwait(false) as TokenCheck.Accepted)?.Caller;

    /// <summary>Returns whose token it is, or why it is nobody's.</summary>
    /// <exception cref="ActorsException">It cannot be checked at the moment.</exception>
    internal async Task<TokenCheck> AuthenticateAsync(string token, CancellationToken cancellationToken)
    {
        TokenCheck? result = null;
        try
        {
            return result = await IdentifyAsync(token, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (result is not TokenCheck.Accepted)
            {
                // A connection that waits for its refusal costs nothing. One that gets it at once sends the next guess.
                using var prompt = _promptRefusals.AttemptAcquire();
                if (!prompt.IsAcquired) await Task.Delay(RefusalDelay, _time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<TokenCheck> IdentifyAsync(string token, CancellationToken cancellationToken)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(token));
        if (IsOwner(digest))
        {
            return new TokenCheck.Accepted(new Caller(Owner, Right.Everything));
        }

        if (IdOf(token) is not { } id) return await _issuers.CheckAsync(token, cancellationToken).ConfigureAwait(false);
        var text = Convert.ToHexStringLower(digest);
        if (_known.Count >= KnownMax) _known.Clear();
        var check = _known.AddOrUpdate(text, _ => Start(isNew: true), (_, old) => _time.GetElapsedTime(old.Since) < Memory ? old : Start(isNew: false));
        var caller = await check.Result.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (caller is null) return new TokenCheck.Refused("It is misspelt, or it or a token that created it was revoked or has expired.");
        if (caller.ExpiresAt > _time.GetUtcNow()) return new TokenCheck.Accepted(caller);
        return new TokenCheck.Refused($"It expired at {caller.ExpiresAt:u}.");

        Check Start(bool isNew) => new(new(() => CheckAsync(id, text, isNew)), _time.GetTimestamp());
    }

    /// <summary>
    /// Looks a token up, and forgets it unless it is valid. Guesses must not keep the processors and the database from those who have a token, so few new
    /// tokens are looked up at once. Those that were valid before do not wait behind them.
    /// </summary>
    private async Task<Caller?> CheckAsync(string id, string digest, bool isNew)
    {
        Caller? caller = null;
        try
        {
            using var place = isNew ? await _places.AcquireAsync().ConfigureAwait(false) : null;
            if (place is { IsAcquired: false })
            {
                throw new ActorsException(new Refusal(ActorsErrorCode.Overloaded, "Too many unknown tokens are being checked. Try again later.").With("retryAfterSeconds", "1"));
            }

            return caller = await ReadAsync(id, digest).ConfigureAwait(false);
        }
        finally
        {
            if (caller is null) _known.TryRemove(digest, out _);
        }
    }

    private async Task<Caller?> ReadAsync(string id, string digest)
    {
        var stored = (await _actors.Entities.Get<AccessToken>(id).DescribeAsync().ConfigureAwait(false))?.State;
        if (stored?.Digest != digest || await CountParentsAsync(stored).ConfigureAwait(false) is not { } parents) return null;
        return new Caller(stored.Name, [.. stored.Rights.Select(right => Right.TryParse(right, out _)).OfType<Right>()], stored.ExpiresAt, id, parents);
    }

    /// <summary>Creates a token. Returns its id, and the token itself, which is not stored.</summary>
    /// <exception cref="RefusedException">The caller's own token was created with too many others, one after the other.</exception>
    internal async Task<(string Id, string Token, AccessTokenState Stored)> CreateAsync(
        Caller by, string name, IReadOnlyList<Right> rights, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        if (by.TokenParents >= LevelsMax)
        {
            throw new RefusedException(new Refusal(ActorsErrorCode.NotAllowed, $"Your token was created with a token that was created with another one, and so on, {LevelsMax} times. Use one of the first."));
        }

        var id = RandomNumberGenerator.GetHexString(IdBytes * 2, lowercase: true);
        var token = $"{Mark}{id}_{RandomNumberGenerator.GetHexString(SecretBytes * 2, lowercase: true)}";
        var now = _time.GetUtcNow();
        var created = new AccessTokenState
        {
            Name = name,
            Digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token))),
            Rights = [.. rights.Select(right => right.ToString())],
            CreatedBy = by.Name,
            CreatedAt = now,
            ExpiresAt = now + lifetime < by.ExpiresAt ? now + lifetime : by.ExpiresAt ?? now + lifetime,
            Parent = by.TokenId,
        };
        var stored = await _actors.Entities.Get<AccessToken>(id).ExecuteAsync(new AccessToken.Create(created), cancellationToken: cancellationToken).ConfigureAwait(false);
        return (id, token, stored);
    }

    /// <summary>Revokes a token. Returns whether there was one.</summary>
    internal async Task<bool> RevokeAsync(string id, CancellationToken cancellationToken)
    {
        var revoked = await _actors.Entities.Get<AccessToken>(id).ExecuteAsync(new AccessToken.Revoke(), cancellationToken: cancellationToken).ConfigureAwait(false);
        _known.Clear();
        return revoked.Existed;
    }

    /// <summary>If a token is revoked, those that were created with it end too, such as that of a browser. Then this returns null.</summary>
    private async Task<int?> CountParentsAsync(AccessTokenState token)
    {
        var parents = 0;
        for (; token.Parent is { } parent; parents++)
        {
            if ((await _actors.Entities.Get<AccessToken>(parent).DescribeAsync().ConfigureAwait(false))?.State is not { } stored) return null;
            token = stored;
        }

        return parents;
    }

    public void Dispose()
    {
        _places.Dispose();
        _promptRefusals.Dispose();
    }

    /// <summary>A token being looked up, or its result. Requests that come at once with one token share it.</summary>
    private sealed record Check(Lazy<Task<Caller?>> Result, long Since);

    /// <summary>The id in a token of ours; null if it is none.</summary>
    internal static string? IdOf(string token) => token.Split('_') is ["act", { Length: IdBytes * 2 } id, { Length: SecretBytes * 2 }] && id.All(char.IsAsciiHexDigitLower) ? id : null;
}
