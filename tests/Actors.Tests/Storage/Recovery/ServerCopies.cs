using System.Diagnostics;
using Actors.Tests.Releases;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>Copies servers and databases with PostgreSQL's own programs.</summary>
internal static class ServerCopies
{
    internal static async Task<PostgresServer> StartAsync()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        return server;
    }

    internal static async Task<byte[]> DumpAsync(string address)
    {
        using var dump = new MemoryStream();
        await PostgresDump.SaveAsync(address, dump);
        return dump.ToArray();
    }

    /// <summary>Replaces the schema with a dump, and leaves the server's transaction numbers as they are.</summary>
    internal static async Task LoadAsync(byte[] dump, string address)
    {
        await PostgresServer.DropSchemaAsync(address, "actors", Cancel);
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(file, dump, Cancel);
            var to = new Npgsql.NpgsqlConnectionStringBuilder(address);
            var url = $"--dbname=postgresql://{to.Username}@{to.Host}:{to.Port}/{to.Database}";
            await RunAsync(Program("psql"), [url, "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--single-transaction", $"--file={file}"]);
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Uses up transaction numbers, as a server does that has been running for longer than another.</summary>
    internal static Task AgeAsync(string address)
        => OpenStore.SqlAsync(address, "do $$ begin for i in 1..3000 loop perform pg_current_xact_id(); commit; end loop; end $$");

    internal static string Url(PostgresServer server, string database) => $"postgresql://postgres@127.0.0.1:{server.Port}/{database}";

    private static string Program(string name) => Path.Combine(ServerBinaries.FindPostgres()!, name);

    private static async Task RunAsync(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        using var process = Process.Start(start)!;
        using var kill = deadline.Token.Register(process.Kill);
        var errors = process.StandardError.ReadToEndAsync(deadline.Token);
        await Task.WhenAll(process.StandardOutput.ReadToEndAsync(deadline.Token), process.WaitForExitAsync(deadline.Token));
        Assert.True(process.ExitCode == 0, $"{program} failed: {await errors}");
    }
}
