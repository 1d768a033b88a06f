using Actors.Tests.Support;

namespace Actors.Tests.Hosting;

/// <summary>Settings from files that environment variables name.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class SettingsFilesTests : IDisposable
{
    private const string Secret = "canary-in-file";
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData($"Host=127.0.0.1;Port=1;Username=actors;Password={Secret}", "PostgreSQL at 127.0.0.1:1", 3)]
    [InlineData($"Host=127.0.0.1;Port=1;Username=actors;Pasword={Secret}", "pasword", 2)]
    [InlineData(Secret, "connection string", 2)]
    public async Task A_connection_string_is_read_from_its_file_and_its_password_is_never_shown(string text, string fault, int exitCode)
    {
        await File.WriteAllTextAsync(_file, $"{text}\n", Cancel);
        var settings = new Dictionary<string, string>
        {
            ["ConnectionStrings__actors_postgres_FILE"] = _file,
            ["Actors:Storage:Provider"] = "Postgres",
            ["Actors:Storage:StartTimeout"] = "00:00:00",
            ["Logging:LogLevel:Default"] = "Debug",
        };
        Assert.Contains(fault, await FailAsync(settings, exitCode), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task What_is_wrong_with_the_files_is_reported_at_the_start()
    {
        Requires.Posix();
        await File.WriteAllTextAsync(_file, Secret, Cancel);
        var output = await FailAsync(new()
        {
            ["Actors__Data_FILE"] = "/none/secret",
            ["Actors__ServiceId_FILE"] = "/dev/null",
            ["Actors__ClusterId"] = "one",
            ["Actors__ClusterId_FILE"] = _file,
            ["Actors__Http__RequestsMax_FILE"] = _file,
        });
        Assert.Equal(
            [
                $"Actors:Http:RequestsMax is not valid. Use a number. Its value is in the file '{_file}', which the environment variable Actors__Http__RequestsMax_FILE names.",
                "Actors__Data_FILE names the file '/none/secret', which cannot be read: Could not find a part of the path '/none/secret'.",
                "Actors__ServiceId_FILE names the file '/dev/null', which is empty. Write the value of the setting into it.",
                "Both Actors__ClusterId and Actors__ClusterId_FILE are set. Use only one of them.",
            ],
            output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_secret_in_the_place_of_a_path_is_not_shown()
    {
        await File.WriteAllTextAsync(_file, Secret, Cancel);
        var output = await FailAsync(new()
        {
            ["ConnectionStrings__actors-postgres_FILE"] = $"postgres://u:{Secret}@db/app",
            ["Actors__Storage__SecretKeys__0_FILE"] = $"{Secret}/0123456789abcdef0123456789ab=",
            ["Actors__Security__OwnerTokenFile_FILE"] = _file,
        });
        Assert.Contains("Actors__Storage__SecretKeys__0_FILE names no file", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_variable_of_the_application_stops_no_start()
    {
        Requires.Posix();
        var output = await FailAsync(new()
        {
            ["APP_SETTINGS__LOG_FILE"] = "/none/app.log",
            ["APP_SETTINGS__TRACE_FILE"] = "/dev/stdout",
            ["APP_SETTINGS__EMPTY_FILE"] = _file,
            ["APP_SETTINGS__EMPTY"] = "true",
            ["Actors__Data_FILE"] = "/none/secret",
        });

        Assert.DoesNotContain("APP_SETTINGS", output, StringComparison.Ordinal);
    }

    /// <summary>Starts a silo that cannot start, and returns what it prints.</summary>
    private static async Task<string> FailAsync(Dictionary<string, string> settings, int exitCode = 2)
    {
        await using var silo = NodeProcess.Silo(settings);
        silo.Launch();
        Assert.Equal(exitCode, await silo.EndAsync(Cancel));
        Assert.DoesNotContain(Secret, silo.Output, StringComparison.Ordinal);
        return silo.Output;
    }
}
