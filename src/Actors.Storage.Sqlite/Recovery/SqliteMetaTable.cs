namespace Actors.Storage.Sqlite;

internal sealed class SqliteMetaTable(SqliteDatabase database) : IMetaTable
{
    private const string Set = "insert or replace into meta values ($1, $2)";
    private const string Remove = "delete from meta where key = $1 and value = $2";

    private const string Advance =
        $"""
        insert into meta values ('{MetaKeys.Progress}', '1')
        on conflict (key) do update set value = cast(cast(value as integer) + 1 as text)
        """;

    private const string Progress = $"select cast(value as integer) from meta where key = '{MetaKeys.Progress}'";

    public Task SetAsync(string key, string value, CancellationToken cancellationToken)
        => WriteAsync(session => session.Execute(Set, key, value), cancellationToken);

    public Task RemoveAsync(string key, string value, CancellationToken cancellationToken)
        => WriteAsync(session => session.Execute(Remove, key, value), cancellationToken);

    public Task<HighWaterMark> AdvanceAsync(CancellationToken cancellationToken) => WriteAsync(
        session =>
        {
            session.Execute(Advance);
            return new HighWaterMark(SqliteMeta.Epoch(session).Number, (long)session.Scalar(Progress)!);
        },
        cancellationToken);

    private Task<T> WriteAsync<T>(Func<SqliteSession, T> write, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => session.Transaction(() => write(session)), cancellationToken);
}
