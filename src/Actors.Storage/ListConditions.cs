using System.Text;

namespace Actors.Storage;

/// <summary>The conditions of a listing in the SQL that both drivers share, with their arguments $1, $2, ...</summary>
/// <param name="arguments">Those of the other parts of the statement, if it has any.</param>
internal sealed class ListConditions(List<object>? arguments = null)
{
    private readonly StringBuilder _text = new();

    internal List<object> Arguments { get; } = arguments ?? [];

    /// <summary>Adds all conditions but the tag. Records have the alias <c>r</c>; keys are compared in <paramref name="table"/>.</summary>
    internal void Match(RecordQuery query, string table)
    {
        // Before the prefix: SQLite uses the first condition that limits a column to find the first row.
        if (query.After is { } after) Compare(query, table, ">", after);
        if (query.Before is { } before) Compare(query, table, "<", before);
        if (query.KindIsPrefix) Prefix($"{table}.kind", query.Kind);
        else And($"{table}.kind = {Argument(query.Kind)}");
        Prefix($"{table}.key", query.KeyPrefix);
        if (query.Status is { } status) And($"r.status = {Argument(status)}");
    }

    internal void And(string condition) => _text.Append(_text.Length > 0 ? " and " : "").Append(condition);

    /// <summary>Adds a string or an int, and returns its placeholder.</summary>
    internal string Argument(object value)
    {
        Arguments.Add(value);
        return $"${Arguments.Count}";
    }

    internal string CountLimit(RecordQuery query) => query.CountMax is { } max ? $" limit {Argument(max)}" : "";

    public override string ToString() => _text.ToString();

    // If the kind is known, only a comparison of the keys lets the index start at the cursor, instead of at the first record of the kind.
    private void Compare(RecordQuery query, string table, string comparison, RecordKey other) => And(query.KindIsPrefix
        ? $"({table}.kind, {table}.key) {comparison} ({Argument(other.Kind)}, {Argument(other.Key)})"
        : $"{table}.key {comparison} {Argument(other.Key)}");

    private void Prefix(string column, string prefix)
    {
        if (prefix.Length == 0) return;
        And($"{column} >= {Argument(prefix)}");
        if (TextPrefix.EndOf(prefix) is { } end) And($"{column} < {Argument(end)}");
    }
}
