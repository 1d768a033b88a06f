using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Does for one namespace what kubelets and cert-manager would: reports pods as ready, and runs them as local processes.</summary>
internal sealed class Kubelet(ControlPlane cluster, string space) : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<PodProcess> _processes = [];

    /// <summary>IPv6's loopback address, or IPv4's on a machine without one.</summary>
    public static IPAddress Ipv6Address { get; } = NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(card => card.GetIPProperties().UnicastAddresses)
        .Select(unicast => unicast.Address)
        .FirstOrDefault(IPAddress.IPv6Loopback.Equals, IPAddress.Loopback);

    public IPAddress PodAddress { get; init; } = IPAddress.Loopback;

    private KubernetesApi Api => cluster.Api;

    private string Objects => $"/api/v1/namespaces/{space}";

    /// <summary>Waits until all pods of a Deployment are of its latest version and available. Returns them.</summary>
    public async Task<List<JsonNode>> RollOutAsync(string deployment, string role)
    {
        await Eventually.ReadAsync(StepAsync, obstacle => obstacle.Length == 0, $"{deployment} has rolled out");
        return await Api.PodsAsync(space, role);

        async Task<string> StepAsync()
        {
            await ReportAsync(role);
            var current = await Api.GetAsync($"/apis/apps/v1/namespaces/{space}/deployments/{deployment}");
            string[] counts = ["replicas", "updatedReplicas", "availableReplicas"];
            var isCurrent = current.At("status/observedGeneration")?.ToString() == current.Text("metadata/generation");
            var isComplete = counts.All(count => current.At($"status/{count}")?.ToString() == current.Text("spec/replicas"));
            if (isCurrent && isComplete) return "";

            var waiting = (await Api.PodsAsync(space, role)).Where(pod => pod.At("spec/nodeName") is null);
            return $"{current["status"]} {string.Join(' ', waiting.Select(pod => pod["status"]))}";
        }
    }

    /// <summary>Removes the pods that are being deleted, until a command has ended.</summary>
    public async Task<string> StopPodsDuringAsync(Task<string> command)
    {
        await Eventually.HoldsAsync(StepAsync, "the command has ended");
        return await command;

        async Task<bool> StepAsync()
        {
            var stopping = (await Api.ListAsync($"{Objects}/pods")).Where(pod => pod.At("metadata/deletionTimestamp") is not null);
            foreach (var pod in stopping) await Api.DeleteAsync($"{Objects}/pods/{pod.Text("metadata/name")}?gracePeriodSeconds=0");
            return command.IsCompleted;
        }
    }

    /// <summary>Reports that the program of a job's pod has ended.</summary>
    public Task EndAsync(JsonNode pod, int code) => Api.PatchAsync(
        $"{Objects}/pods/{pod.Text("metadata/name")}/status",
        new JsonObject { ["status"] = new JsonObject { ["phase"] = code == 0 ? "Succeeded" : "Failed" } });

    /// <summary>Starts the pods' programs, and waits until their readiness probes succeed.</summary>
    public async Task<List<PodProcess>> StartAsync(IEnumerable<JsonNode> pods)
    {
        List<PodProcess> started = [];
        foreach (var pod in pods)
        {
            var process = new PodProcess(await PrepareAsync(pod), cluster.Authority.Pem);
            _processes.Add(process);
            started.Add(process);
            process.Launch();
        }

        await Task.WhenAll(started.Select(process => process.ReadyAsync(TestContext.Current.CancellationToken)));
        return started;
    }

    /// <summary>Writes a pod's volumes into folders, and collects its variables.</summary>
    public async Task<Container> PrepareAsync(JsonNode pod)
    {
        var container = new Container(pod.Items("spec/containers").Single());
        foreach (var mount in container.Spec.Items("volumeMounts"))
        {
            var volume = pod.Items("spec/volumes").Single(one => one.Text("name") == mount.Text("name"));
            var owner = volume.At("persistentVolumeClaim/claimName")?.ToString() ?? pod.Text("metadata/name");
            var folder = Directory.CreateDirectory(_folder.Combine(owner, mount.Text("name"))).FullName;
            if (volume["secret"] is { } secret) await WriteSecretAsync(secret, folder);
            container.Mounts[mount.Text("mountPath")] = folder;
        }

        foreach (var source in container.Spec.Items("envFrom"))
        {
            var map = await Api.GetAsync($"{Objects}/configmaps/{source.Text("configMapRef/name")}");
            foreach (var (name, value) in map["data"]!.AsObject()) container.Set(name, value!.ToString());
        }

        foreach (var variable in container.Spec.Items("env"))
        {
            var isAddress = variable.At("valueFrom/fieldRef/fieldPath")?.ToString() == "status.podIP";
            container.Set(variable.Text("name"), isAddress ? $"{PodAddress}" : variable.Text("value"));
        }

        return container;
    }

    /// <summary>Creates the Secret of each Certificate that has a URI.</summary>
    public async Task IssueCertificatesAsync()
    {
        foreach (var request in await Api.ListAsync($"/apis/cert-manager.io/v1/namespaces/{space}/certificates"))
        {
            if (request.Items("spec/uris") is [var uri]) await IssueAsync(request.Text("spec/secretName"), uri.ToString());
        }
    }

    public Task IssueAsync(string secret, string uri)
    {
        var (certificate, key) = cluster.Authority.Issue(uri);
        var authority = cluster.Authority.Pem;
        return Api.CreateSecretAsync(space, secret, new() { ["tls.crt"] = certificate, ["tls.key"] = key, ["ca.crt"] = authority });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Http.Dispose();
            await process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task ReportAsync(string role)
    {
        foreach (var pod in await Api.ListAsync($"{Objects}/pods?labelSelector=app.kubernetes.io/name%3Dactors-{role}"))
        {
            var path = $"{Objects}/pods/{pod.Text("metadata/name")}";
            if (pod.At("spec/nodeName") is null) continue;

            if (pod.At("metadata/deletionTimestamp") is not null)
            {
                await Api.DeleteAsync($"{path}?gracePeriodSeconds=0");
            }
            else if (pod.Text("status/phase") == "Pending")
            {
                // A time in the past saves the wait for minReadySeconds.
                var ready = """{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}""";
                var patch = $$$"""{"status": {"phase": "Running", "conditions": [{{{ready}}}]}}""";
                await Api.PatchAsync($"{path}/status", JsonNode.Parse(patch)!);
            }
        }
    }

    private async Task WriteSecretAsync(JsonNode source, string folder)
    {
        var data = (await Api.GetAsync($"{Objects}/secrets/{source.Text("secretName")}"))["data"]!;
        var files = source["items"] is null
            ? data.AsObject().Select(entry => (entry.Key, Name: entry.Key))
            : source.Items("items").Select(item => (Key: item.Text("key"), Name: item.Text("path")));
        foreach (var (key, name) in files)
        {
            var text = Encoding.UTF8.GetString(Convert.FromBase64String(data.Text(key)));
            await File.WriteAllTextAsync(Path.Combine(folder, name), text, TestContext.Current.CancellationToken);
        }
    }
}
