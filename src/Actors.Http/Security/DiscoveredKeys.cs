using Actors.Input;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>
/// The keys of an issuer with OpenID Connect discovery. Requests cause the reads, and share them. While the issuer fails, its last keys
/// stay in use. The library's own cache never waits for a refresh, so it refuses the first token of a new key and accepts withdrawn ones.
/// </summary>
internal sealed partial class DiscoveredKeys(IssuerOptions issuer, TimeProvider time, ILogger logger) : IIssuerKeys
{
    /// <summary>Keys of this age are read again in the background, so that the requests of a busy process never wait.</summary>
    private static readonly TimeSpan RefreshAge = TimeSpan.FromMinutes(2);

    /// <summary>Keys of this age are used only after an attempt to read them again.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    /// <summary>A flood of unknown keys causes one read in this time.</summary>
    private static readonly TimeSpan UnknownKeyInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan FirstReadInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstWaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private volatile IReadOnlyList<SecurityKey>? _keys;
    private Task _read = Task.CompletedTask;
    private Task _readOrTimeout = Task.CompletedTask;
    private long? _readEndedAt;
    private long? _unknownKeyAt;
    private bool _hasFailed;

    public async Task<IReadOnlyList<SecurityKey>?> GetAsync(CancellationToken cancellationToken)
    {
        var wait = Task.CompletedTask;
        lock (_gate)
        {
            var age = Since(_readEndedAt);
            if (age >= (_keys is null ? FirstReadInterval : RefreshAge)) StartRead();
            if (_keys is null || age >= AgeMax) wait = _readOrTimeout;
        }

        await wait.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _keys;
    }

    public async Task<IReadOnlyList<SecurityKey>> RefreshAsync(CancellationToken cancellationToken)
    {
        Task wait;
        lock (_gate)
        {
            if (_read.IsCompleted && Since(_unknownKeyAt) >= UnknownKeyInterval)
            {
                _unknownKeyAt = time.GetTimestamp();
                StartRead();
            }

            wait = _readOrTimeout;
        }

        await wait.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _keys ?? [];
    }

    private TimeSpan Since(long? timestamp) => timestamp is { } then ? time.GetElapsedTime(then) : TimeSpan.MaxValue;

    private void StartRead()
    {
        if (!_read.IsCompleted) return;
        _read = Task.Run(ReadAsync);
        _readOrTimeout = Task.WhenAny(_read, Task.Delay(_keys is null ? FirstWaitMax : WaitMax, time));
    }

    private async Task ReadAsync()
    {
        var address = $"{issuer.Issuer.TrimEnd('/')}/.well-known/openid-configuration";
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        try
        {
            var documents = new IssuerDocuments(issuer);
            var found = new OpenIdConnectConfiguration(await documents.GetDocumentAsync(address, timeout.Token).ConfigureAwait(false));
            if (string.IsNullOrEmpty(found.JwksUri)) throw new InvalidDataException("The document has no 'jwks_uri'.");
            _keys = KeySets.Read(await documents.GetDocumentAsync(found.JwksUri, timeout.Token).ConfigureAwait(false));
            _hasFailed = false;
        }
        catch (Exception exception)
        {
            var cause = timeout.IsCancellationRequested ? "The issuer did not respond in time." : exception.GetBaseException().Message;
            if (!_hasFailed) LogFailed(EchoedText.Mask(issuer.Issuer), EchoedText.Mask(address), cause);
            _hasFailed = true;
        }

        lock (_gate) _readEndedAt = time.GetTimestamp();
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The keys of the issuer {Issuer} cannot be read from {Address}: {Cause} "
            + "Until then, only tokens with known keys are accepted.")]
    private partial void LogFailed(string issuer, string address, string cause);
}
