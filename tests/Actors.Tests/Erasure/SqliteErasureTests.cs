using System.Text;
using System.Text.RegularExpressions;
using Actors.Storage;
using Actors.Tests.Releases;

namespace Actors.Tests.Erasure;

/// <summary>What is left in a SQLite file of the texts that were replaced.</summary>
public sealed partial class SqliteErasureTests : IDisposable
{
    private const int Rows = 1000;

    private readonly StoreCopy _copy = new(postgres: null);
    private readonly long[] _versions = new long[Rows];

    public void Dispose() => _copy.Dispose();

    [Fact]
    public async Task No_replaced_text_stays_in_the_file_and_the_file_is_not_rewritten()
    {
        await using (var database = _copy.CreateDatabase())
        {
            await database.MigrateAsync(SlotRange.All, Cancel);

            // Rows that grow and shrink make SQLite move their neighbors, which leaves copies that even secure_delete does not reach.
            var random = new Random(7);
            for (var round = 0; round < 8; round++)
            {
                var rows = Enumerable.Range(0, Rows).OrderBy(_ => random.Next());
                await database.CommitAsync([.. rows.Select(row => Write(row, random.Next(3, row % 50 == 0 ? 3000 : 150)))]);
            }

            await database.CommitAsync([.. Enumerable.Range(0, Rows).Where(int.IsEvenInteger).Select(row => Write(row, repeats: 0))]);
            var rewrites = await _copy.QueryAsync("pragma schema_version");

            await IStoreDriver.Of(database).Eraser.CompactAsync(Cancel);

            // The pages that the writer had in memory must not bring a copy back.
            await database.CommitAsync([.. Enumerable.Range(0, Rows).Select(row => Write(row, repeats: row % 2))]);
            Assert.Equal(rewrites, await _copy.QueryAsync("pragma schema_version"));
        }

        Assert.Equal(Enumerable.Range(0, Rows).Where(int.IsOddInteger), await FindRowsInFileAsync());
        Assert.Equal(["ok"], await _copy.QueryAsync("pragma integrity_check"));
    }

    [Fact]
    public async Task The_free_space_of_an_earlier_release_is_emptied_by_the_upgrade()
    {
        await _copy.LoadAsync(Path.Combine(Recording.Folder, "0.7.0/sqlite.db.gz"), lastTransaction: 0);
        await _copy.QueryAsync("insert into meta values ('old', replace(hex(zeroblob(90000)), '0', '<7>'))");
        await _copy.QueryAsync("delete from meta where key = 'old'");
        Assert.Equal([7], await FindRowsInFileAsync());

        await _copy.MigrateAsync();

        Assert.Empty(await FindRowsInFileAsync());
    }

    [GeneratedRegex(@"<(\d+)><\1>")]
    private static partial Regex TextOfRow();

    private RecordWrite Write(int row, int repeats) => new()
    {
        Key = RecordKey.Create("entity/note", $"{row}"),
        Action = _versions[row] == 0 ? WriteAction.Insert : WriteAction.Update,
        ExpectedVersion = _versions[row]++,
        State = string.Concat(Enumerable.Repeat($"<{row}>", repeats * 2)),
    };

    private async Task<List<int>> FindRowsInFileAsync()
    {
        var text = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(_copy.SqlitePath, Cancel));
        return [.. TextOfRow().Matches(text).Select(found => int.Parse(found.Groups[1].ValueSpan, provider: null)).Distinct().Order()];
    }
}
