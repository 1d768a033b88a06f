using System.Diagnostics;
using System.Text.Json;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>Stores the sender's trace and context in a message, and reads them back.</summary>
internal static class MessageMetadata
{
    internal const string TenantRule = "Use ids of at most 93 characters, without '/' or control characters.";

    internal static bool HasColumn(DbContext context)
        => OutboxTable.RequireInModel(context).FindProperty(nameof(OutboxMessage.MetadataJson)) is not null;

    /// <exception cref="ActorsSetupException">There is a context, and the model has no column for it.</exception>
    internal static void Capture(DbContext context, OutboxMessage message)
    {
        var hasColumn = HasColumn(context);
        var trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null;
        message.Context = ActorsContext.Current;
        if (hasColumn) message.MetadataJson = Metadata.Of(trace, message.Context)?.ToJson();
        else message.TraceParent = trace;

        if (message.Context.Count == 0) return;
        if (!hasColumn)
        {
            throw new ActorsSetupException(
                $"The outbox of {context.GetType().Name} has no column for the ActorsContext, so this message would lose it. "
                + "Call modelBuilder.AddActors() in OnModelCreating, and add a migration.");
        }

        message.TypeNumber += OutboxMessage.ContextFormat;
    }

    /// <summary>
    /// Stores a tenant, or none, with an unsaved message whose sender has set none. <see cref="OutboxMessage.Context"/> stays the
    /// sender's, by which a repeat of the message is recognized.
    /// </summary>
    internal static void SetTenant(OutboxMessage message, string? tenant)
    {
        var stored = message.Context.With(Tenants.Name, tenant);
        var format = stored.Count == 0 ? 0 : OutboxMessage.ContextFormat;
        message.MetadataJson = Metadata.Of(Metadata.Parse(message.MetadataJson)?.Trace, stored)?.ToJson();
        message.TypeNumber = (message.TypeNumber % OutboxMessage.ContextFormat) + format;
    }

    /// <summary>Returns null if the message has a context that this process cannot read.</summary>
    internal static Metadata? Read(OutboxMessage message)
    {
        try
        {
            var metadata = Metadata.Parse(message.MetadataJson) ?? new Metadata(message.TraceParent);
            var lacksContext = message.TypeNumber >= OutboxMessage.ContextFormat && metadata.Context is null;
            return lacksContext ? null : metadata;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
