using Actors.Cli;
using Actors.Hosting;
using Actors.Tests.Hosting;
using Actors.Tests.Support;

namespace Actors.Tests.Cli;

public sealed class InitTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Key => _folder.Combine("secrets.key");

    private string Token => _folder.Combine("owner.token");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_server_accepts_the_settings()
    {
        var printed = Initialize().Select(line => line.Split('=', 2)).Select(pair => SettingsFiles.IsPath(pair[0])
            ? $"{SettingsFiles.WithoutSuffix(pair[0]).Replace("__", ":", StringComparison.Ordinal)}={SettingsFiles.Read(pair[1])}"
            : $"{pair[0].Replace("__", ":", StringComparison.Ordinal)}={pair[1]}");

        await using var settings = await TestSettings.CheckAsync([.. printed]);

        Assert.Empty(settings.Faults);
    }

    [Fact]
    public void A_second_run_keeps_the_key_and_adds_what_is_missing()
    {
        var settings = Initialize();
        var key = File.ReadAllText(Key);
        File.Delete(Token);

        Assert.Equal(settings, Initialize());
        Assert.Equal(key, File.ReadAllText(Key));
        Assert.True(File.Exists(Token));
    }

    [Fact]
    public void An_empty_key_is_neither_replaced_nor_accepted()
    {
        File.WriteAllText(Key, "");

        Assert.Throws<UsageException>(Initialize);
        Assert.Empty(File.ReadAllText(Key));
    }

    [Fact]
    public void Only_their_owner_can_read_the_files()
    {
        Initialize();

        if (OperatingSystem.IsWindows()) return;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Key) | File.GetUnixFileMode(Token));
    }

    private string[] Initialize() => InitCommand.Initialize(_folder.Path, report: _ => { });
}
