using System.Security.Cryptography;
using System.Text;
using Actors.Contracts;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Secrets;

/// <summary>Runs the <see cref="SecretRewriter"/> over each kind whose secrets have changed. README.md has the rules.</summary>
internal sealed class SecretRewriteService(
    RecordStore store, IServiceProvider services, TimeProvider time, ILogger<SecretRewriteService> logger)
    : PeriodicService("encrypt the secrets that an earlier build has stored", time, logger)
{
    private const string KeyPrefix = "secrets:";

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PassInterval = TimeSpan.FromHours(1);

    private bool _isDone;

    /// <summary>For each kind, a hash of its secret members; null if it has none.</summary>
    private Dictionary<string, string?> Hashes => field ??= services.GetRequiredService<StoredTypes>().Kinds.ToDictionary(
        kind => kind.Key, kind => HashOf([.. kind.SelectMany(shape => DeclaredSecrets.Of(shape))]));

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(RoundAsync, Period, stoppingToken);

    private static string? HashOf(HashSet<string> members) => members.Count == 0
        ? null
        : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', members.Order(StringComparer.Ordinal)))), 0, 8);

    private async Task RoundAsync(CancellationToken cancellationToken)
    {
        if (_isDone || Hashes.Count == 0) return;

        // A host can start its services concurrently.
        await services.GetServices<IHostedService>().OfType<StorageStartup>().Single().RunOnceAsync(cancellationToken);
        var records = services.GetRequiredService<StoreRecords>();
        if (records.IsPaused || records.StandsBy || store.FirstMember is not { Meta: { } table, Epoch: not null } database) return;

        var isDone = true;
        var entries = (await database.RefreshAsync(cancellationToken)).Meta;
        foreach (var (kind, hash) in Hashes)
        {
            var stored = entries.GetValueOrDefault(KeyPrefix + kind);
            if (hash is not null)
            {
                isDone &= await AdvanceAsync(table, kind, hash, stored, cancellationToken);
            }
            else if (stored is not null)
            {
                // This build writes no marks, so one with secrets must look again.
                await table.RemoveAsync(KeyPrefix + kind, stored, cancellationToken);
            }
        }

        _isDone = isDone;
    }

    /// <summary>Runs a pass if one is due. Returns whether the kind needs no further one.</summary>
    private async Task<bool> AdvanceAsync(IMetaTable table, string kind, string hash, string? stored, CancellationToken cancellationToken)
    {
        var progress = stored is null ? null : StateJson.Read<Progress>(stored);
        var isRepeat = progress?.Hash == hash;
        if (isRepeat && progress!.NextPassAt is null) return true;
        if (isRepeat && progress!.NextPassAt > Time.GetUtcNow()) return false;

        // First, so that other silos leave this pass to this one.
        await table.SetAsync(KeyPrefix + kind, StateJson.Write(new Progress(hash, Time.GetUtcNow() + PassInterval)), cancellationToken);

        // A silo of the earlier build may lack the key, and the deployment may still be rolled back.
        if (!isRepeat) return false;

        var rewriter = services.GetRequiredService<SecretRewriter>();
        var hasFound = await rewriter.RewriteAsync(kind, cancellationToken);
        hasFound |= await rewriter.RewriteAsync(GrainTypes.Schedule, cancellationToken);
        if (hasFound) return false;

        await table.SetAsync(KeyPrefix + kind, StateJson.Write(new Progress(hash, NextPassAt: null)), cancellationToken);
        return true;
    }

    /// <summary>The entry of a kind in the table <c>meta</c>.</summary>
    /// <param name="Hash">The hash of the secret members.</param>
    /// <param name="NextPassAt">Null if a pass has found nothing.</param>
    private sealed record Progress(string Hash, DateTimeOffset? NextPassAt = null);
}
