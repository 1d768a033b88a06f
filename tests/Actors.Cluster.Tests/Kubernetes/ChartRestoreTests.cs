using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>The restore in docs/kubernetes.md, with the page's own commands.</summary>
[Collection(nameof(ControlPlane))]
[SecondTier]
public sealed class ChartRestoreTests
{
    private const string Space = "lost";
    private const string Stock = "/v1/entities/stock/apple";
    private const string BackupInManual = "2026-03-01T030000Z";

    private readonly ControlPlane _cluster;

    public ChartRestoreTests(ControlPlane cluster)
    {
        Requires.Linux(ControlPlane.Programs);
        _cluster = cluster;
    }

    [Fact]
    public async Task The_manuals_commands_restore_a_lost_store()
    {
        await _cluster.Tools.RequireHelm4Async();
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(postgres is null, ServerBinaries.PostgresMissing);
        await using var kubelet = new Kubelet(_cluster, Space);
        var release = new Release(_cluster, Space);
        await release.PrepareAsync(new() { ["postgres"] = await postgres.CreateDatabaseAsync("shop", Cancel) });
        await release.InstallAsync("-f", _cluster.Tools.Write("values.yaml", """
            silo: {image: "actors-silo:1", replicas: 1}
            front: {image: "actors-client:1"}
            backup: {image: "actors-cli:1", claim: backups}
            """));
        await kubelet.IssueCertificatesAsync();
        var silo = await StartSiloAsync(kubelet);
        using var before = KubernetesApi.CreateClient(silo.Url, _cluster.Authority.Pem, release.OwnerToken);
        Assert.Equal(200, (await before.RequestJsonAsync(HttpMethod.Post, $"{Stock}/commands/restock", new { quantity = 5 })).Status);
        var backup = await BackUpAsync(kubelet, release);
        var commands = ManualCommands.Under("Restore").Select(Localize).ToList();
        var (stop, wait, restore, start) = (commands[0], commands[1], commands[2], commands[4]);

        // The front ends never become ready, as in a real loss.
        silo.Kill();
        await postgres.ExecuteAsync("drop database shop with (force)", Cancel);
        await _cluster.Tools.RunAsync(stop);
        Assert.Contains("Silos still run", (await _cluster.Tools.TryAsync(restore)).Output, StringComparison.Ordinal);
        await kubelet.StopPodsDuringAsync(_cluster.Tools.RunAsync(wait));
        await postgres.CreateDatabaseAsync("shop", Cancel);

        var (code, log) = await RestoreAsync(kubelet, restore, "latest");
        Assert.NotEqual(0, code);
        Assert.Contains($"has these backups: {backup}.", log, StringComparison.Ordinal);
        (code, log) = await RestoreAsync(kubelet, restore, backup);
        Assert.True(code == 0, log);

        var starting = _cluster.Tools.RunAsync(start);
        await Eventually.ReadAsync(() => _cluster.Api.PodsAsync(Space, "client"), pods => pods.Count == 2);
        await kubelet.RollOutAsync("actors-client", "client");
        silo = await StartSiloAsync(kubelet);
        await starting;
        using var after = KubernetesApi.CreateClient(silo.Url, _cluster.Authority.Pem, release.OwnerToken);
        Assert.Equal("5", (await after.GetFromJsonAsync<JsonNode>(Stock, Cancel))!.Text("state/available"));
        Assert.Contains("The store is resumed", await ResumeAsync(commands[5..], silo, release), StringComparison.Ordinal);
        Assert.Equal("false", (await GetAsync("/apis/batch/v1", "cronjobs/actors-backup")).Text("spec/suspend"));
    }

    private static string[] Localize(string[] command)
    {
        var words = command.Select(word => word == "deploy/helm/actors" ? Tools.Chart : word).ToArray();
        var flag = Array.IndexOf(words, "-n");
        if (flag > 0) words[flag + 1] = Space;
        return words;
    }

    private Task<JsonNode> GetAsync(string api, string path) => _cluster.Api.GetAsync($"{api}/namespaces/{Space}/{path}");

    private async Task<PodProcess> StartSiloAsync(Kubelet kubelet)
    {
        await Eventually.ReadAsync(() => _cluster.Api.PodsAsync(Space, "silo"), pods => pods.Count == 1);
        return (await kubelet.StartAsync(await kubelet.RollOutAsync("actors-silo", "silo"))).Single();
    }

    /// <summary>Returns the name of the backup.</summary>
    private async Task<string> BackUpAsync(Kubelet kubelet, Release release)
    {
        var job = await kubelet.PrepareAsync(await release.StartBackupAsync());
        var (code, output) = await job.RunAsync(_cluster.Tools);
        Assert.True(code == 0, output);
        return Path.GetFileName(Directory.GetDirectories(Path.Combine(job.Mounts["/backups"], "actors")).Single());
    }

    /// <summary>Runs Helm's command and the Job that it creates. Returns Helm's exit code, and the Job's log.</summary>
    private async Task<(int Code, string Log)> RestoreAsync(Kubelet kubelet, string[] command, string backup)
    {
        var helm = _cluster.Tools.TryAsync([.. command.Select(word => word.Replace(BackupInManual, backup, StringComparison.Ordinal))]);
        var pods = await Eventually.ReadAsync(() => _cluster.Api.PodsAsync(Space, "restore"), found => found.Any(IsStarting));
        var pod = pods.Single(IsStarting);
        Assert.Equal("true", (await GetAsync("/apis/batch/v1", "cronjobs/actors-backup")).Text("spec/suspend"));
        var policy = await GetAsync("/apis/networking.k8s.io/v1", "networkpolicies/actors-restore");
        Assert.Contains("5432", policy.Text("spec/egress"), StringComparison.Ordinal);

        var (code, log) = await (await kubelet.PrepareAsync(pod)).RunAsync(_cluster.Tools);
        await kubelet.EndAsync(pod, code);
        var (helmCode, _) = await helm;

        Assert.Equal("0", (await GetAsync("/apis/apps/v1", "deployments/actors-silo")).Text("spec/replicas"));
        return (helmCode, log);

        static bool IsStarting(JsonNode pod) => pod.At("spec/nodeName") is not null && pod.Text("status/phase") == "Pending";
    }

    /// <summary>Runs the last commands in a shell. The silo's own port stands for the forwarded one.</summary>
    private async Task<string> ResumeAsync(List<string[]> commands, PodProcess silo, Release release)
    {
        _cluster.Tools.Write("owner.token", release.OwnerToken);
        var script = string.Join('\n', commands.Where(words => !words.Contains("port-forward")).Select(words => string.Join(' ', words)))
            .Replace("localhost:7400", $"localhost:{silo.Port}", StringComparison.Ordinal);
        var (code, output) = await _cluster.Tools.TryAsync(["bash", "-ec", script], Container.WithCommand([]));
        Assert.True(code == 0, output);
        return output;
    }
}
