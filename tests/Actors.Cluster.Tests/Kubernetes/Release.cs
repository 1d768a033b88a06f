using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>A release of the chart, named "actors", in a namespace of its own with restricted Pod Security.</summary>
internal sealed class Release(ControlPlane cluster, string space)
{
    public const string SiloImage = "silo.image=registry.example.com/actors-silo:0.9.0";

    public const string FrontImage = "front.image=registry.example.com/actors-client:0.9.0";

    public const string Backups = "backup.image=registry.example.com/actors-cli:0.9.0,backup.claim=backups";

    public string OwnerToken { get; } = RandomNumberGenerator.GetHexString(64);

    public string SecretKey { get; } = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>Creates the namespace, and the Secret with the owner's token, the key for secrets and these keys.</summary>
    public async Task PrepareAsync(Dictionary<string, string>? keys = null)
    {
        var labels = new Dictionary<string, string> { ["pod-security.kubernetes.io/enforce"] = "restricted" };
        await cluster.Api.CreateAsync("/api/v1/namespaces", new { metadata = new { name = space, labels } });
        keys ??= new() { ["postgres"] = "postgres://actors:never-used@db.invalid/actors" };
        await cluster.Api.CreateSecretAsync(space, "actors", new(keys) { ["owner-token"] = $"{OwnerToken}\n", ["secret-key"] = SecretKey });
    }

    public Task<string> InstallAsync(params string[] options) => cluster.Tools.RunAsync(Install(options));

    public Task<(int Code, string Output)> TryInstallAsync(params string[] options) => cluster.Tools.TryAsync(Install(options));

    public Task<string> HelmAsync(params string[] command) => cluster.Tools.RunAsync(["helm", .. command, "actors", "-n", space]);

    /// <summary>Creates a job from the CronJob, and returns its pod once that is scheduled.</summary>
    public async Task<JsonNode> StartBackupAsync()
    {
        // No controller binds claims here.
        var storage = new { storage = "1Gi" };
        var annotations = new Dictionary<string, string> { ["pv.kubernetes.io/bind-completed"] = "yes" };
        string[] accessModes = ["ReadWriteOnce"];
        await cluster.Api.CreateAsync("/api/v1/persistentvolumes", new
        {
            metadata = new { name = space },
            spec = new { accessModes, capacity = storage, hostPath = new { path = "/never-mounted" } },
        });
        await cluster.Api.CreateAsync($"/api/v1/namespaces/{space}/persistentvolumeclaims", new
        {
            metadata = new { name = "backups", annotations },
            spec = new { accessModes, volumeName = space, resources = new { requests = storage } },
        });

        await cluster.Tools.RunAsync("kubectl", "-n", space, "create", "job", "now", "--from=cronjob/actors-backup");
        var pods = await Eventually.ReadAsync(
            () => cluster.Api.PodsAsync(space, "backup"),
            found => found.Any(pod => pod.At("spec/nodeName") is not null));
        return pods.Single();
    }

    private string[] Install(string[] options)
        => ["helm", "upgrade", "--install", "actors", Tools.Chart, "-n", space, "--set", SiloImage, .. options];
}
