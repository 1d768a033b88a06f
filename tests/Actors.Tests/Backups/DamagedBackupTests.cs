using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Actors.Cli.Store;
using Actors.Storage.Backups;
using Actors.Tests.Storage;

namespace Actors.Tests.Backups;

public sealed class DamagedBackupTests(SharedPostgres server)
{
    private const string Manifest = """
        {"format": 1, "id": "6f1c2b1e-3f0a-4a55-9d57-0a4c1f6f7b10", "createdAt": "2026-12-26T02:00:00+00:00", "provider": "postgres",
         "databases": [{"file": "database-1.dump", "bytes": 9, "sha256": "ab", "pgDump": 15,
           "contents": {"id": "0a1b2c3d", "slots": "0-1023", "schema": "4",
               "rows": {"record": 3, "event": 2, "receipt": 1, "slot_floor": 0}}}]}
        """;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_manifest_of_format_1_is_read_in_the_usual_encodings(string name)
    {
        var encoding = Encoding.GetEncoding(name);

        var manifest = BackupManifest.Parse([.. encoding.Preamble, .. encoding.GetBytes(Manifest.ReplaceLineEndings("\r\n"))]);

        Assert.Equal(3, Assert.Single(manifest.Databases).Contents.Rows["record"]);
    }

    [Theory]
    [InlineData("database-1.dump", "../other/database-1.dump", "must be 'database-1.dump'")]
    [InlineData("database-1.dump", "/tmp/database-1.dump", "must be 'database-1.dump'")]
    [InlineData("\"format\": 1", "\"format\": 2", "Use the newer 'actors'")]
    [InlineData("\"format\": 1", "\"name\": \"app\"", "was not written by 'actors store backup'")]
    [InlineData("0-1023", "0-511", "must have the slots 0-1023")]
    [InlineData("\"postgres\"", "\"mysql\"", "provider is unknown")]
    [InlineData("\"ab\"", "null", "sha256")]
    [InlineData("\"event\": 2,", "", "lacks the number of rows")]
    [InlineData("[{", "[null, {", "database 1 is null")]
    [InlineData("}}}]}", "", "is damaged")]
    public void A_wrong_manifest_is_refused(string text, string replacement, string cause)
    {
        var bytes = Encoding.UTF8.GetBytes(Manifest.Replace(text, replacement, StringComparison.Ordinal));

        Assert.Contains(cause, Assert.Throws<FormatException>(() => BackupManifest.Parse(bytes)).Message);
    }

    [Theory]
    [InlineData(0, "is damaged|malformed")]
    [SecondTierData(1, "pg_restore' failed")]
    public async Task A_damaged_backup_is_refused_by_its_cause_before_anything_is_restored(int databases, string unreadable)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var foreign = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        var backup = source.BackUp();
        var (file, manifest) = (backup.PathOf(0), Path.Combine(source.Folder, BackupManifest.FileName));
        var (whole, other) = (File.ReadAllBytes(file), File.ReadAllBytes(foreign.BackUp().PathOf(0)));

        await RefuseAsync(whole[..^100], "is truncated");
        await RefuseAsync([.. whole[..^1], (byte)~whole[^1]], "another SHA-256");
        await RefuseAsync(other, "belongs to another backup");

        // As if the file had been bad before it was hashed.
        await RefuseAsync(other, "has the id", rehash: true);
        await RefuseAsync(whole[..(whole.Length / 2)], unreadable, rehash: true);

        File.WriteAllBytes(file, whole);
        File.WriteAllBytes(manifest, backup.Manifest.ToBytes());
        await target.RestoreAsync(source.Folder);
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());

        async Task RefuseAsync(byte[] bytes, string cause, bool rehash = false)
        {
            File.WriteAllBytes(file, bytes);
            var part = backup.Manifest.Databases[0] with { Bytes = bytes.Length, Sha256 = Convert.ToHexString(SHA256.HashData(bytes)) };
            if (rehash) File.WriteAllBytes(manifest, (backup.Manifest with { Databases = [part] }).ToBytes());
            var refusal = await Assert.ThrowsAsync<StoreTaskException>(() => target.RestoreAsync(source.Folder));
            Assert.Matches(new Regex(cause), refusal.Message);
        }
    }
}
