using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// A result that the work has made before the database has generated the key of a new row. If it has copied that key, it has a 0. But a 0
/// can also be meant, so it is logged, and not refused.
/// </summary>
/// <param name="key">The type and the property of the key.</param>
/// <param name="json">The result before the save.</param>
internal sealed partial class EarlyResult(string key, string json)
{
    /// <summary>Call it before the save. Returns null if the result cannot have a key that is missing.</summary>
    internal static EarlyResult? Find(DbContext context, object? result)
    {
        if (result is null) return null;

        var added = context.ChangeTracker.Entries().Where(entry => entry is { State: EntityState.Added, Entity: not OutboxMessage });
        var key = added.SelectMany(entry => entry.Properties).FirstOrDefault(property => property.IsTemporary)?.Metadata;
        if (key is null) return null;

        var json = ActorsJson.WriteRequest(result);
        return UnsetKey().IsMatch(json) ? new EarlyResult($"{key.DeclaringType.ShortName()}.{key.Name}", json) : null;
    }

    /// <summary>Call it after the save. A result that holds the row itself has got its key by then.</summary>
    internal void ReportIfUnchanged(DbContext context, object result, string request)
    {
        if (ActorsJson.WriteRequest(result) != json) return;
        LogEarly(context.GetService<ILoggerFactory>().CreateLogger(ReceiptTransaction.LogCategory), request, key);
    }

    /// <summary>A 0 that is no part of a number, a word or a time, or an empty GUID.</summary>
    [GeneratedRegex(@"(?<![\w.])0(?![\w.:])|0{8}(-0{4}){3}-0{12}")]
    private static partial Regex UnsetKey();

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The result of ExecuteOnceAsync for the request {Request} has a 0, and was made before the database generated {Key}. If "
            + "it is meant to have that id, it is wrong. Call SaveChangesAsync in the work, before you read the id.")]
    private static partial void LogEarly(ILogger logger, string request, string key);
}
