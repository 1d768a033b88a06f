using System.Collections.Concurrent;
using System.Text.Json;
using Actors.Jobs;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Deletes the enqueues of a key that a later one replaces. Their jobs are due after a backlog, so each would begin before the next
/// message arrives. The README has the rules, and why no enqueue is lost.
/// </summary>
internal sealed partial class SupersededMessages(MessageCipher cipher, OutboxInstruments instruments, ILogger logger)
{
    /// <summary>Few, because each can have a large input.</summary>
    private const int MessagesPerRead = 50;

    private readonly ConcurrentDictionary<string, bool> _warned = [];

    /// <summary>Returns the messages that are left, in order. Returns none if the list is out of date, and must be read again.</summary>
    internal async Task<List<ListedMessage>> DeleteAsync(
        OutboxTable table, string target, List<ListedMessage> ordered, CancellationToken cancellationToken)
    {
        if (!OutboxMessage.IsSagaOrJob(target) || ordered.Count(message => message.MayHaveKey) < 2) return ordered;

        // A gap in a chain of Follows would lose an order that the numbers do not have.
        if (ordered.Zip(ordered.Skip(1)).Any(pair => pair.First.Sequence > pair.Second.Sequence)) return ordered;

        var replacements = new Replacements();
        var renewed = new Dictionary<long, Guid>();
        var deleted = new HashSet<long>();
        foreach (var some in ordered.Select(message => message.Sequence).Reverse().Chunk(MessagesPerRead))
        {
            List<OutboxMessage> superseded = [];
            foreach (var message in await table.ReadBackwardsAsync(target, [.. some], cancellationToken).ConfigureAwait(false))
            {
                if (replacements.Visit(message, ReadRule(message)) is not { } replacing) continue;
                if (!renewed.ContainsKey(replacing.Sequence))
                {
                    if (await RenewAsync(table, replacing, cancellationToken).ConfigureAwait(false) is not { } id) return [];
                    renewed[replacing.Sequence] = id;
                }

                WarnOfHiddenTenants(message, replacing);
                superseded.Add(message);
            }

            if (superseded.Count == 0) continue;
            var count = await table.DeleteUntriedAsync(superseded, cancellationToken).ConfigureAwait(false);
            instruments.Count("superseded", count);

            // Otherwise another courier may have begun one of them, which must then be delivered in its place.
            if (count == superseded.Count) deleted.UnionWith(superseded.Select(message => message.Sequence));
        }

        var left = ordered.Where(message => !deleted.Contains(message.Sequence));
        return [.. left.Select(message => message with { Id = renewed.GetValueOrDefault(message.Sequence, message.Id) })];
    }

    /// <summary>
    /// Gives a message a new id, because it can be a retried save's copy of one that its target has taken. Returns null if another
    /// courier was faster.
    /// </summary>
    private async Task<Guid?> RenewAsync(OutboxTable table, OutboxMessage message, CancellationToken cancellationToken)
    {
        var id = Guid.NewGuid();
        var change = new MessageChange { Renewed = (id, cipher.BodyFor(message, id)) };
        return await table.ChangeUntriedAsync(message, change, cancellationToken).ConfigureAwait(false) ? id : null;
    }

    /// <summary>Returns null for any other message than a readable enqueue under a key.</summary>
    private KeyRule? ReadRule(OutboxMessage message)
    {
        if (MessageMetadata.Read(message) is null || !cipher.TryDecrypt(message) || !message.IsMerged) return null;
        try
        {
            var rule = JsonSerializer.Deserialize<JobBody>(message.Content.Body, JsonSerializerOptions.Web)?.KeyRule;
            return rule is KeyRule.Keep or KeyRule.Replace ? rule : null;
        }
        catch (JsonException)
        {
            // The row is damaged. Its delivery shows it as failed.
            return null;
        }
    }

    /// <summary>The silo gives this warning too, but sees only one of the two messages.</summary>
    private void WarnOfHiddenTenants(OutboxMessage message, OutboxMessage replacing)
    {
        if (message.Context.Tenant is not null || message.Context.Equals(replacing.Context)) return;
        if (!_warned.TryAdd(message.Definition, true)) return;
        LogMerged(logger, message.Definition, message.Key, string.Join(", ", message.Context.Keys.Union(replacing.Context.Keys)));
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' was enqueued in two contexts ({Names}), and runs once, in the later one. If they are two tenants, "
            + "one has lost its job: declare the tenant with ActorsContext.SetTenant. This is logged once for each class.")]
    private static partial void LogMerged(ILogger logger, string job, string jobId, string names);

    /// <summary>Each tenant's last message with <c>Replace</c>, on a walk from the newest message of a key to the oldest.</summary>
    private sealed class Replacements
    {
        private const string NoTenant = "";

        private readonly Dictionary<string, OutboxMessage> _ofTenants = [];

        /// <summary>Returns the later message that supersedes this one, or null.</summary>
        internal OutboxMessage? Visit(OutboxMessage message, KeyRule? rule)
        {
            var tenant = message.Context.Tenant ?? NoTenant;
            if (rule is null)
            {
                // A cancellation that lacks its own job can find that of a tenant, or the one without a tenant.
                if (tenant == NoTenant) _ofTenants.Clear();
                _ofTenants.Remove(tenant);
                _ofTenants.Remove(NoTenant);
                return null;
            }

            if (message.IsTried) return null;
            if (_ofTenants.TryGetValue(tenant, out var replacing)) return replacing;
            if (rule == KeyRule.Replace) _ofTenants[tenant] = message;
            return null;
        }
    }
}
