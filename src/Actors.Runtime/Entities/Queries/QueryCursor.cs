using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>The cursor of a query. Opaque to callers: base64url of a hash of the query, and the entry and id of the last entity.</summary>
internal static class QueryCursor
{
    // Longer than any entry and id.
    private const int LengthMax = 4096;

    // Neither entries nor ids contain it.
    private const char Separator = '\n';

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private static readonly Refusal Invalid = new(
        ActorsErrorCode.InvalidCursor,
        "The cursor does not belong to this query. Use 'nextCursor' of the previous page with the same filter, order and prefix, "
        + "or leave it out to start.");

    internal static string Write(EntryQuery query, EntryPosition last)
    {
        var values = last.Entry[EntryTags.Values(query.Index).Length..];
        return Base64Url.EncodeToString(Utf8.GetBytes(string.Join(Separator, HashOf(query), values, last.Key)));
    }

    /// <exception cref="QueryRefusedException">The cursor does not belong to the query.</exception>
    internal static EntryPosition Read(EntryQuery query, string cursor)
    {
        if (Split(cursor) is not [var hash, var values, var key] || hash != HashOf(query)) throw new QueryRefusedException(Invalid);
        var entry = EntryTags.Values(query.Index) + values;
        var isValid = !values.AsSpan().ContainsAnyExceptInRange('!', '~') && query.Contains(entry) && Names.Validate("id", key) is null;
        return isValid ? new EntryPosition(entry, key) : throw new QueryRefusedException(Invalid);
    }

    /// <summary>Returns the plan that has made the cursor. Another index has another order, in which the cursor means nothing.</summary>
    /// <exception cref="QueryRefusedException">The cursor belongs to none of the plans.</exception>
    internal static QueryPlan FindPlan(IEnumerable<QueryPlan> plans, string cursor)
    {
        var hash = Split(cursor).FirstOrDefault();
        return plans.FirstOrDefault(plan => HashOf(plan.Entries) == hash) ?? throw new QueryRefusedException(Invalid);
    }

    private static string[] Split(string cursor)
    {
        if (cursor.Length > LengthMax) return [];
        try
        {
            return Utf8.GetString(Base64Url.DecodeFromChars(cursor)).Split(Separator);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            return [];
        }
    }

    private static string HashOf(EntryQuery query)
    {
        // For one range, this must stay the text that 0.3.0 hashes.
        var ranges = string.Join(Separator, query.Ranges.Select(range => $"{range.From}{Separator}{range.To}"));
        var text = string.Join(Separator, ranges, query.KeyPrefix, query.IsDescending);
        if (query.IsMerged) text += $"{Separator}{query.Ranges[0].Skipped:D}";
        return Convert.ToHexStringLower(SHA256.HashData(Utf8.GetBytes(text)), 0, 8);
    }
}
