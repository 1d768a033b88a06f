using System.Text.Json.Nodes;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

[SecondTier]
public sealed class ContainerWarningTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_data_folder_without_a_volume_is_a_finding_of_doctor_only_in_a_container(bool isInContainer)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only the mounts of Linux containers are checked.");

        // A file system in memory is no volume on any machine.
        var folder = Directory.CreateDirectory($"/dev/shm/actors-{Guid.NewGuid():N}");
        var url = $"http://127.0.0.1:{LoopbackPorts.Next()}";
        var builder = WebApplication.CreateBuilder(
            [$"Actors:Http:Urls={url}", $"Actors:Data={folder.FullName}", $"DOTNET_RUNNING_IN_CONTAINER={isInContainer}"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer();
        JsonNode findings;
        try
        {
            await using var application = builder.Build();
            application.MapActors();
            await application.StartAsync(Cancel);
            using var http = new HttpClient();
            findings = JsonNode.Parse(await http.GetStringAsync(new Uri($"{url}/v1/findings"), Cancel))!;
            await application.StopAsync(Cancel);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        var advice = findings["items"]!.AsArray().Where(one => $"{one!["severity"]}" == "warning").Select(one => $"{one!["advice"]}");
        Assert.Equal(isInContainer, advice.Any(NamesRemedies));
    }

    private static bool NamesRemedies(string text)
        => text.Contains("UsePostgres", StringComparison.Ordinal) && text.Contains("volume", StringComparison.Ordinal);
}
