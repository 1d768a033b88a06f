using Actors.Hosting;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Clustering;

/// <summary>Reads the password of PostgreSQL again from the file that contained its connection string at the start.</summary>
/// <param name="path">The file.</param>
/// <param name="first">The connection string at the start.</param>
/// <param name="logger">Logs why the file is not followed.</param>
internal sealed partial class PasswordFile(string path, NpgsqlConnectionStringBuilder first, ILogger logger)
{
    private readonly Lock _gate = new();
    private string _password = first.Password!;
    private string? _fault;

    /// <summary>Returns a password provider; null if the connection string is not from a file, or has no password.</summary>
    internal static Func<CancellationToken, ValueTask<string>>? Follow(string connectionString, IServiceProvider? services)
    {
        if (services?.GetService<IConfiguration>() is not { } configuration) return null;
        if (SettingsFiles.FindPath(configuration, connectionString) is not { } path) return null;
        var first = new NpgsqlConnectionStringBuilder(PostgresAddress.Read(connectionString));
        if (first.Password is null) return null;

        var file = new PasswordFile(path, first, services.GetRequiredService<ILogger<PasswordFile>>());
        return _ => ValueTask.FromResult(file.Read());
    }

    /// <summary>If the file has no usable password now, such as while it is written, the last one may still be valid.</summary>
    internal string Read()
    {
        lock (_gate)
        {
            var fault = Update();
            if (fault is not null && fault != _fault) LogKept(path, fault);
            _fault = fault;
            return _password;
        }
    }

    /// <summary>Returns what is wrong with the file, or null.</summary>
    private string? Update()
    {
        try
        {
            var now = new NpgsqlConnectionStringBuilder(PostgresAddress.Read(SettingsFiles.Read(path)));

            // The pools keep their server and user, which must not get the password of another.
            if (AccountOf(now) != AccountOf(first)) return "It names another host, port, database or user, which needs a restart.";
            if (now.Password is null) return "It has no password.";
            _password = now.Password;
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            return exception.Message;
        }
    }

    private static (string?, int, string?, string?) AccountOf(NpgsqlConnectionStringBuilder text)
        => (text.Host, text.Port, text.Database, text.Username);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "New connections to PostgreSQL use the last password, because the file '{Path}' cannot be followed. {Fault}")]
    private partial void LogKept(string path, string fault);
}
