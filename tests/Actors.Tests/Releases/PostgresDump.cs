using System.Diagnostics;
using System.Text;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Releases;

/// <summary>Writes and loads plain dumps with PostgreSQL's own programs.</summary>
internal static class PostgresDump
{
    internal static Task SaveAsync(string connectionString, Stream dump)
        => RunAsync("pg_dump", connectionString, ["--no-owner", "--no-privileges"], Stream.Null, dump);

    internal static async Task LoadAsync(Stream dump, string connectionString, long lastTransaction)
    {
        string[] options = ["--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"];
        await RunAsync("psql", connectionString, options, dump, Stream.Null);

        // Positions of events contain transaction numbers, so the server must be as far as the one that wrote them.
        // After a recovery, they also contain an offset.
        var last = $"greatest({lastTransaction}, (select max(txid::text::bigint) from actors.event) - {FeedOrder.Offset})";
        var advance = $"do $$ begin while pg_current_xact_id()::text::bigint <= {last} loop commit; end loop; end $$;";
        using var script = new MemoryStream(Encoding.UTF8.GetBytes(advance));
        await RunAsync("psql", connectionString, options, script, Stream.Null);
    }

    private static async Task RunAsync(string program, string connectionString, string[] options, Stream input, Stream output)
    {
        var server = new NpgsqlConnectionStringBuilder(connectionString);
        var address = $"--dbname=postgresql://{server.Username}@{server.Host}:{server.Port}/{server.Database}";
        var start = new ProcessStartInfo(Path.Combine(ServerBinaries.FindPostgres()!, program), [address, .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        using var process = Process.Start(start)!;
        using var kill = deadline.Token.Register(process.Kill);
        var errors = process.StandardError.ReadToEndAsync(deadline.Token);
        var copied = process.StandardOutput.BaseStream.CopyToAsync(output, deadline.Token);
        await input.CopyToAsync(process.StandardInput.BaseStream, deadline.Token);
        process.StandardInput.Close();
        await Task.WhenAll(copied, process.WaitForExitAsync(deadline.Token));
        Assert.True(process.ExitCode == 0, $"{program} failed: {await errors}");
    }
}
