using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Installs the chart and the manifests, and runs real processes with the settings of the pods that Kubernetes creates.</summary>
[Collection(nameof(ControlPlane))]
[SecondTier]
public sealed class RenderedSettingsTests
{
    private const string Stock = "/v1/entities/stock/apple";

    private readonly ControlPlane _cluster;

    public RenderedSettingsTests(ControlPlane cluster)
    {
        Requires.Linux(ControlPlane.Programs);
        _cluster = cluster;
    }

    [Fact]
    public async Task The_chart_requires_tokens_survives_a_killed_silo_and_backs_up()
    {
        await using var postgres = await StartPostgresAsync();
        await using var kubelet = new Kubelet(_cluster, "chart") { PodAddress = Kubelet.Ipv6Address };
        var release = new Release(_cluster, "chart");
        await release.PrepareAsync(new() { ["postgres"] = postgres.ConnectionString });
        await release.InstallAsync("--set", Release.FrontImage, "--set", Release.Backups, "--set", "backup.keep=2");
        await kubelet.IssueCertificatesAsync();

        var pods = await kubelet.RollOutAsync("actors-silo", "silo");
        Assert.Equal(3, pods.Count);

        // All pods have one template, so one to kill and one to survive are enough.
        var silos = await kubelet.StartAsync([pods[0], pods[1]]);
        await kubelet.RollOutAsync("actors-client", "client");
        var front = (await kubelet.StartAsync([await FindServingPodAsync("chart", "client")])).Single();

        Assert.StartsWith("https:", front.Url, StringComparison.Ordinal);
        foreach (var process in silos.Append(front)) await AssertRefusesAsync(process);
        Assert.True(await KubernetesApi.IsOkAsync(front.Http, "/metrics", Cancel));
        using var owner = KubernetesApi.CreateClient(front.Url, _cluster.Authority.Pem, release.OwnerToken);
        await RestockAsync(owner, "before");

        silos[0].Kill();
        await RestockAsync(owner, "after");
        Assert.Equal("10", (await owner.GetFromJsonAsync<JsonNode>(Stock, Cancel))!.Text("state/available"));

        var job = await kubelet.PrepareAsync(await release.StartBackupAsync());
        var folder = Path.Combine(job.Mounts["/backups"], "actors");
        Directory.CreateDirectory(Path.Combine(folder, "by-hand"));
        var (code, output) = await job.RunAsync(_cluster.Tools);
        Assert.True(code == 0, output);
        var first = Path.Combine(folder, Names(folder)[1]);
        foreach (var name in new[] { "2020-01-01T030000Z", "2020-01-02T030000Z" })
        {
            var copy = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
            foreach (var file in Directory.GetFiles(first)) File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        Directory.Delete(first, recursive: true);

        (code, output) = await job.RunAsync(_cluster.Tools);
        Assert.True(code == 0, output);
        var kept = Names(folder);
        Assert.Equal([".lock", "2020-01-02T030000Z", kept[2], "by-hand"], kept);
        Assert.True(File.Exists(Path.Combine(folder, kept[2], "manifest.json")));

        postgres.Kill();
        Assert.Equal(6, (await job.RunAsync(_cluster.Tools)).Code);
        Assert.Equal(kept, Names(folder));
    }

    [Fact]
    public async Task A_host_without_front_ends_runs_with_Redis_and_its_own_certificate_and_secrets()
    {
        await using var postgres = await StartPostgresAsync();
        await using var redis = await StartRedisAsync();
        await using var kubelet = new Kubelet(_cluster, "host");
        var release = new Release(_cluster, "host");
        await release.PrepareAsync(new()
        {
            ["postgres"] = postgres.ConnectionString,
            ["redis"] = redis.ConnectionString,
            ["other"] = await postgres.CreateDatabaseAsync("other", Cancel),
            ["key"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
        });
        await kubelet.IssueAsync("mine", "spiffe://bank/silo");
        await release.InstallAsync("--set", Release.Backups, "-f", _cluster.Tools.Write("host.yaml", """
            clustering: Redis
            clusterId: bank
            tls: {https: false, siloSecret: mine}
            silo:
              replicas: 1
              secretSettings: {Actors__Storage__Databases__0: other, Actors__Storage__SecretKeys__0: key}
            """));

        await kubelet.RollOutAsync("actors-silo", "silo");
        var silo = (await kubelet.StartAsync([await FindServingPodAsync("host", "silo")])).Single();

        await AssertRefusesAsync(silo);
        await AssertRefusesAsync(silo, "/orders/o-1/history");
        using var owner = KubernetesApi.CreateClient(silo.Url, _cluster.Authority.Pem, release.OwnerToken);
        await RestockAsync(owner, "once");

        // Only the database 'other' has a store.
        var job = await kubelet.PrepareAsync(await release.StartBackupAsync());
        var (code, output) = await job.RunAsync(_cluster.Tools);
        Assert.True(code == 0, output);
        Assert.Equal(["other"], Names(job.Mounts["/run/secrets/actors"]));
    }

    [Fact]
    public async Task The_manifests_roll_out_beside_a_tainted_node_and_serve()
    {
        var manifests = Path.Combine(Repository.Root, "deploy", "kubernetes");
        await using var kubelet = new Kubelet(_cluster, "actors") { PodAddress = Kubelet.Ipv6Address };
        await _cluster.Tools.RunAsync("kubectl", "apply", "--validate=strict", "-k", manifests);
        var space = await _cluster.Api.GetAsync("/api/v1/namespaces/actors");
        Assert.Equal("restricted", (string?)space.At("metadata/labels")!["pod-security.kubernetes.io/enforce"]);

        await kubelet.RollOutAsync("actors-silo", "silo");
        await _cluster.Tools.RunAsync("kubectl", "-n", "actors", "rollout", "restart", "deployment/actors-silo");
        var pods = await kubelet.RollOutAsync("actors-silo", "silo");
        Assert.Equal(ControlPlane.Workers, pods.Select(pod => pod.Text("spec/nodeName")).Order(StringComparer.Ordinal));

        await _cluster.Tools.RunAsync("kubectl", "-n", "actors", "scale", "--replicas=4", "deployment/actors-silo");
        await kubelet.RollOutAsync("actors-silo", "silo");

        await using var postgres = await StartPostgresAsync();
        await using var redis = await StartRedisAsync();
        var token = RandomNumberGenerator.GetHexString(64);
        await _cluster.Api.CreateSecretAsync("actors", "actors", new()
        {
            ["owner-token"] = token,
            ["secret-key"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["ConnectionStrings__actors-postgres"] = postgres.ConnectionString,
            ["ConnectionStrings__actors-redis"] = redis.ConnectionString,
        });
        await kubelet.IssueCertificatesAsync();
        await kubelet.RollOutAsync("actors-client", "client");
        var processes = await kubelet.StartAsync([pods[0], await FindServingPodAsync("actors", "client")]);

        foreach (var process in processes) await AssertRefusesAsync(process);
        using var owner = KubernetesApi.CreateClient(processes[1].Url, _cluster.Authority.Pem, token);
        await RestockAsync(owner, "once");
    }

    private static async Task<PostgresServer> StartPostgresAsync()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        return server;
    }

    private static async Task<RedisServer> StartRedisAsync()
    {
        var server = await RedisServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.RedisMissing);
        return server;
    }

    private static List<string> Names(string folder)
        => [.. new DirectoryInfo(folder).GetFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal)];

    private static async Task AssertRefusesAsync(PodProcess process, string path = Stock)
    {
        using var response = await process.Http.GetAsync(path, Cancel);
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
    }

    /// <summary>Adds five apples. Repeats the request while its outcome is unknown.</summary>
    private static async Task RestockAsync(HttpClient http, string key)
    {
        var status = await Eventually.ReadAsync(SendAsync, code => code < HttpStatusCode.InternalServerError);
        Assert.Equal(HttpStatusCode.OK, status);

        async Task<HttpStatusCode> SendAsync()
        {
            using var response = await http.RequestAsync(
                HttpMethod.Post, $"{Stock}/commands/restock", new { quantity = 5 }, ("Idempotency-Key", key));
            return response.StatusCode;
        }
    }

    /// <summary>A pod that the Service selects.</summary>
    private async Task<JsonNode> FindServingPodAsync(string space, string role)
    {
        var service = await _cluster.Api.GetAsync($"/api/v1/namespaces/{space}/services/actors");
        var selector = service.At("spec/selector")!.AsObject();
        var pods = await _cluster.Api.PodsAsync(space, role);
        return pods.First(pod => selector.All(label => JsonNode.DeepEquals(label.Value, pod.At("metadata/labels")![label.Key])));
    }
}
