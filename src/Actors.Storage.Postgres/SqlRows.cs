using NpgsqlTypes;

namespace Actors.Storage.Postgres;

/// <summary>Sends a list to a statement as the table <c>i</c>, column by column.</summary>
/// <param name="rows">The list.</param>
/// <param name="parameters">Gets one parameter for each column.</param>
/// <param name="avoidsArrays">
/// Whether a single row is sent as plain values. The server then plans no join, and unpacks no arrays. But each choice makes another
/// statement that every connection must prepare, so only batches of one write have it.
/// </param>
internal sealed class SqlRows<TRow>(List<TRow> rows, SqlParameters parameters, bool avoidsArrays)
{
    private readonly bool _isPlain = avoidsArrays && rows.Count == 1;
    private readonly List<string> _names = [];
    private readonly List<string> _values = [];

    /// <summary>The item of a "from" clause.</summary>
    internal string Table => _isPlain ? $"(select {Values}) as i ({Names})" : $"unnest({Values}) as i ({Names})";

    /// <summary>The same with the column <c>ord</c>, which numbers the rows.</summary>
    internal string NumberedTable
        => _isPlain ? $"(select {Values}, 1) as i ({Names}, ord)" : $"unnest({Values}) with ordinality as i ({Names}, ord)";

    private string Names => string.Join(", ", _names);

    private string Values => string.Join(", ", _values);

    internal SqlRows<TRow> Text(string name, Func<TRow, string?> value) => Add(name, value, NpgsqlDbType.Text);

    internal SqlRows<TRow> Long(string name, Func<TRow, long> value) => Add(name, value, NpgsqlDbType.Bigint);

    internal SqlRows<TRow> Short(string name, Func<TRow, short> value) => Add(name, value, NpgsqlDbType.Smallint);

    internal SqlRows<TRow> Id(string name, Func<TRow, Guid> value) => Add(name, value, NpgsqlDbType.Uuid);

    internal SqlRows<TRow> Flag(string name, Func<TRow, bool> value) => Add(name, value, NpgsqlDbType.Boolean);

    internal SqlRows<TRow> Instant(string name, Func<TRow, DateTimeOffset?> value) => Add(name, value, NpgsqlDbType.TimestampTz);

    private SqlRows<TRow> Add<T>(string name, Func<TRow, T> value, NpgsqlDbType type)
    {
        _names.Add(name);
        _values.Add(parameters.Add(_isPlain ? Sql.Value(value(rows[0]), type) : Sql.Array([.. rows.Select(value)], type)));
        return this;
    }
}
