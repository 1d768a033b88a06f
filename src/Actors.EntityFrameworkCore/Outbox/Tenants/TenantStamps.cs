using System.Runtime.CompilerServices;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Gives a message without a tenant the one of its database, when it is saved. The row keeps it, so every delivery has the same.
/// </summary>
internal sealed class TenantStamps(TenantShards shards) : SaveChangesInterceptor
{
    /// <summary>The saves that have passed this interceptor. A later interceptor can still add messages to them.</summary>
    private readonly ConditionalWeakTable<DbContext, Save> _saves = [];

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        var context = eventData.Context!;
        var save = Begin(context);
        var messages = ListWithoutTenant(context);
        if (messages.Count > 0) Stamp(context, messages, save);
        return result;
    }

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        var context = eventData.Context!;
        var save = Begin(context);
        var messages = ListWithoutTenant(context);
        if (messages.Count == 0) return result;

        var table = await ShardKey.OfAsync(context, cancellationToken).ConfigureAwait(false);
        var tenant = await FindTenantAsync(table).WaitAsync(cancellationToken).ConfigureAwait(false);
        save.Found = new Owner(table, tenant);
        SetTenant(context, messages, tenant);
        return result;
    }

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        _saves.Remove(eventData.Context!);
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
        => new(SavedChanges(eventData, result));

    /// <summary>Call it for each new message. It waits for the directory only if this interceptor may not see the message.</summary>
    /// <param name="context">The context.</param>
    /// <param name="message">The message.</param>
    /// <param name="isIntercepted">Whether the context has the interceptors of the outbox.</param>
    internal void Add(DbContext context, OutboxMessage message, bool isIntercepted)
    {
        if (message.Context.Tenant is { } tenant)
        {
            RequireOwnDatabase(context, tenant);
            return;
        }

        // A visitor's message must not reach the records of the tenant whose database it is in.
        if (HasTenant(message)) return;

        var isSaving = _saves.TryGetValue(context, out var save) && save.Use == context.ContextId;
        if (isSaving) Stamp(context, [message], save!);
        else if (!isIntercepted) Stamp(context, [message], Begin(context));
    }

    private static bool HasTenant(OutboxMessage message) => message.Context.Caller is not null;

    private static List<OutboxMessage> ListWithoutTenant(DbContext context)
        => DbContextEvents.Find(context)?.Unsaved.ListUnsaved().FindAll(message => !HasTenant(message)) ?? [];

    /// <exception cref="InvalidOperationException">The database is another tenant's, so the work would run in the wrong one.</exception>
    private void RequireOwnDatabase(DbContext context, string tenant)
    {
        if (ShardKey.FromSettings(context) is not { } table || shards.FindOtherOwner(table, tenant) is null) return;

        // The tenant can have moved there since its latest lookup.
        shards.ConfirmAsync(table, tenant).GetAwaiter().GetResult();
        if (shards.FindOtherOwner(table, tenant) is not { } owner) return;
        throw new InvalidOperationException(
            $"This {shards.ContextName} has the database of the tenant '{owner}', but the ActorsContext has the tenant '{tenant}', for "
            + "which the message's work would run. The message was not added. When you switch tenants, also call ActorsContext.SetTenant.");
    }

    private Save Begin(DbContext context)
    {
        var save = new Save(context.ContextId);
        _saves.AddOrUpdate(context, save);
        return save;
    }

    private void Stamp(DbContext context, List<OutboxMessage> messages, Save save)
    {
        var table = ShardKey.Of(context);
        if (save.Found?.Table != table) save.Found = new Owner(table, FindTenantAsync(table).GetAwaiter().GetResult());
        SetTenant(context, messages, save.Found.Tenant);
    }

    /// <exception cref="ActorsSetupException">The model has no column for the tenant.</exception>
    private static void SetTenant(DbContext context, List<OutboxMessage> messages, string? tenant)
    {
        if (MessageMetadata.HasColumn(context))
        {
            foreach (var message in messages) MessageMetadata.SetTenant(message, tenant);
        }
        else if (tenant is not null)
        {
            throw new ActorsSetupException(
                $"The outbox of {context.GetType().Name} has no column for the tenant of its messages, so nothing was saved. "
                + "Call modelBuilder.AddActors() in OnModelCreating, and add a migration.");
        }
    }

    /// <summary>Returns null if the table does not tell the tenant.</summary>
    /// <exception cref="ActorsSetupException">No listed tenant has the table, or the id of its tenant is invalid.</exception>
    private async Task<string?> FindTenantAsync(ShardKey table)
    {
        var shard = await shards.RequireAsync(table).ConfigureAwait(false);
        if (shard.Database is TenantDatabase { HasSeveralTenants: true }) return null;

        // Another tenant can have joined the table since the latest listing, and this can be its save.
        var confirmed = await shards.ConfirmAsync(table).ConfigureAwait(false);
        if (confirmed?.Database.Tenant is not { } tenant) return null;
        if (Tenants.IsValid(tenant)) return tenant;

        throw new ActorsSetupException(
            $"The listed tenant '{tenant}' cannot be the tenant of a message, so nothing was saved. {MessageMetadata.TenantRule}");
    }

    /// <summary>A table, and its only tenant or null.</summary>
    private sealed record Owner(ShardKey Table, string? Tenant);

    /// <summary>One save. If it fails, it is remembered until the next one, which stamps all its messages again.</summary>
    private sealed class Save(DbContextId use)
    {
        /// <summary>Tells the requests apart that a pooled context serves.</summary>
        internal DbContextId Use => use;

        internal Owner? Found { get; set; }
    }
}
