namespace Actors.Storage.Postgres;

internal sealed class PostgresMetaTable(GuardedSource source) : IMetaTable
{
    private const string Advance =
        $"""
        insert into actors.meta as m values ('{MetaKeys.Progress}', '1')
        on conflict (key) do update set value = (m.value::bigint + 1)::text
        returning coalesce((select value::bigint from actors.meta where key = '{MetaKeys.Epoch}'), 0), m.value::bigint
        """;

    public Task SetAsync(string key, string value, CancellationToken cancellationToken)
        => source.WriteAsync(cancellationToken, PostgresSchema.SetMeta(key, value));

    public Task RemoveAsync(string key, string value, CancellationToken cancellationToken) => source.WriteAsync(
        cancellationToken, Sql.Command("delete from actors.meta where key = $1 and value = $2", Sql.Text(key), Sql.Text(value)));

    public async Task<HighWaterMark> AdvanceAsync(CancellationToken cancellationToken)
    {
        var command = Sql.Command(Advance);
        var advancing = source.ReadAsync(command, row => new HighWaterMark(row.GetInt64(0), row.GetInt64(1)), cancellationToken);
        return (await advancing.ConfigureAwait(false))[0];
    }
}
