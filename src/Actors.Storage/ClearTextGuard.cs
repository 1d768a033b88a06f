using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>
/// Keeps a silo without a key from writing secrets in a deployment, or into a store that others encrypt. See "Secrets" in
/// Recovery/README.md.
/// </summary>
internal sealed partial class ClearTextGuard(SecretCipher cipher, bool requiresKey, ILogger logger)
{
    internal const string KeyMissing = "A secret cannot be stored, because this silo has no key. Create one with 'actors init', and set "
        + "Actors:Storage:SecretKeys:0 to it on every silo. If other silos have a key, use theirs.";

    private const string Refusal = "The store encrypts secrets, but this silo has no key. Set Actors:Storage:SecretKeys to the keys of "
        + "the other silos. If the key is lost, set a new one.";

    private readonly ConcurrentDictionary<IStoreMember, long> _markedEpochs = new();
    private readonly ConcurrentDictionary<IStoreMember, MarkReader> _readers = new();
    private int _hasLoggedRefusal;

    internal bool Encrypts => cipher.HasKeys;

    /// <summary>Marks the open databases if this silo has a key. It asks only those that it has not marked in their epoch.</summary>
    internal async Task MarkAllAsync(IEnumerable<IStoreMember> members, CancellationToken cancellationToken)
    {
        if (!cipher.HasKeys) return;
        await Task.WhenAll(members.Where(member => member.Epoch is not null).Select(MarkOneAsync)).ConfigureAwait(false);

        Task MarkOneAsync(IStoreMember member) => MarkAsync(member, cancellationToken);
    }

    /// <summary>Call this before a write with a secret is sent to a database.</summary>
    /// <exception cref="ArgumentException">No silo has a key, so none can store the write.</exception>
    /// <exception cref="StoreOverloadedException">The write must not be sent now.</exception>
    internal async Task AdmitAsync(IStoreMember member, RecordKey record)
    {
        if (await FindRefusalAsync(member, record).ConfigureAwait(false) is not { } refusal) return;
        if (Interlocked.Exchange(ref _hasLoggedRefusal, 1) == 0) LogRefused(record, refusal.Message);
        throw refusal;
    }

    private async Task<Exception?> FindRefusalAsync(IStoreMember member, RecordKey record)
    {
        try
        {
            if (!cipher.HasKeys)
            {
                // While a key is rolled out, another silo can store the write.
                if (await IsEncryptedAsync(member).ConfigureAwait(false)) return new StoreOverloadedException(Refusal);
                return requiresKey ? new ArgumentException(KeyMissing) : null;
            }

            await MarkAsync(member, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (exception is not StoreOverloadedException)
        {
            // This type says that nothing of the write was sent. The cause names the server, which callers need not know.
            LogUnknown(exception, record);
            throw new StoreOverloadedException("The database cannot tell at the moment whether it encrypts secrets.");
        }
    }

    private async Task MarkAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        // A restore can remove the mark, and always begins another epoch.
        var epoch = member.Epoch?.Number ?? 0;
        var isMarked = _markedEpochs.TryGetValue(member, out var marked) && marked == epoch;
        if (isMarked || member.Meta is not { } meta) return;
        await meta.SetAsync(MetaKeys.Encrypted, "true", cancellationToken).ConfigureAwait(false);
        _markedEpochs[member] = epoch;
    }

    private async Task<bool> IsEncryptedAsync(IStoreMember member)
    {
        if (cipher.HasMissedKey) return true;
        if (member.Meta is null) return false;
        return await _readers.GetOrAdd(member, static one => new MarkReader(one)).ReadAsync().ConfigureAwait(false);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The store could not record yet that it encrypts secrets. Retrying. {Fault}")]
    internal partial void LogUnmarked(string fault);

    [LoggerMessage(Level = LogLevel.Error, Message = "A secret of '{Record}' was not written. {Reason} This is logged once.")]
    private partial void LogRefused(RecordKey record, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "A secret of '{Record}' was not written, because the database did not answer.")]
    private partial void LogUnknown(Exception exception, RecordKey record);

    /// <summary>Reads the mark of one database, once for all callers that have arrived before that read began.</summary>
    private sealed class MarkReader(IStoreMember member)
    {
        private readonly Lock _gate = new();
        private Task<bool>? _last;
        private bool _hasLastBegun;

        internal Task<bool> ReadAsync()
        {
            lock (_gate)
            {
                // A file has one owner, so its mark cannot change.
                var isFinal = member.Server is null && _last is { IsCompletedSuccessfully: true };
                if (_last is not null && (isFinal || !_hasLastBegun)) return _last;

                Task previous = _last ?? Task.CompletedTask;
                _hasLastBegun = false;
                return _last = Task.Run(() => ReadAfterAsync(previous));
            }
        }

        private async Task<bool> ReadAfterAsync(Task previous)
        {
            // Its own callers get its failure.
            await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_gate) _hasLastBegun = true;
            var report = await member.RefreshAsync(CancellationToken.None).ConfigureAwait(false);
            return report.Meta.ContainsKey(MetaKeys.Encrypted);
        }
    }
}
