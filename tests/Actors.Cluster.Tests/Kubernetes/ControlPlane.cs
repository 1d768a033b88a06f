using System.Security.Cryptography;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>
/// A real etcd, API server, controller manager and scheduler on loopback, with three workers and a tainted node. There is no kubelet,
/// so pods are admitted and scheduled, but never started.
/// </summary>
[CollectionDefinition(nameof(ControlPlane))]
public sealed class ControlPlane : ICollectionFixture<ControlPlane>, IAsyncLifetime
{
    internal static readonly string[] Programs = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "helm"];

    internal static readonly string[] Workers = ["worker-1", "worker-2", "worker-3"];

    private readonly Stack<ServerProcess> _servers = [];
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly int _port = LoopbackPorts.Next();

    public ControlPlane() => Api = new KubernetesApi(Url, Authority.Pem, _token);

    internal KubernetesApi Api { get; }

    internal Tools Tools { get; } = new();

    internal TestAuthority Authority { get; } = new("Kubernetes tests");

    private string Url => $"https://127.0.0.1:{_port}";

    public async ValueTask InitializeAsync()
    {
        // Without the programs, each test skips itself.
        if (!OperatingSystem.IsLinux() || !Programs.All(ServerBinaries.IsOnPath)) return;

        var etcd = (await EtcdServer.TryStartAsync(Cancel))!;
        _servers.Push(etcd);
        await StartApiServerAsync(etcd);

        string[] common = [$"--kubeconfig={WriteKubeconfig()}", "--secure-port=0", "--leader-elect=false"];
        await StartAsync(new Daemon(["kube-scheduler", .. common]));

        // Other controllers would evict the pods of nodes that have no kubelet.
        const string controllers = "--controllers=deployment,replicaset,job,serviceaccount,disruption";
        await StartAsync(new Daemon(["kube-controller-manager", .. common, controllers]));

        foreach (var worker in Workers) await AddNodeAsync(worker, []);
        await AddNodeAsync("control", [new { key = "node-role.kubernetes.io/control-plane", effect = "NoSchedule" }]);
        await AddCertManagerKindAsync("Issuer");
        await AddCertManagerKindAsync("Certificate");
        await Tools.RunAsync("kubectl", "wait", "--for=condition=Established", "--timeout=60s", "crd", "--all");
    }

    public async ValueTask DisposeAsync()
    {
        while (_servers.TryPop(out var server)) await server.DisposeAsync();
        Api.Dispose();
        Authority.Dispose();
        Tools.Dispose();
    }

    private Task StartAsync(Daemon daemon)
    {
        _servers.Push(daemon);
        return daemon.StartAsync(Cancel);
    }

    private Task StartApiServerAsync(EtcdServer etcd)
    {
        var (certificate, key) = Authority.Issue("spiffe://kubernetes/api");
        var (certificateFile, keyFile) = (Tools.Write("api.crt", certificate), Tools.Write("api.key", key));
        string[] command =
        [
            "kube-apiserver", $"--etcd-servers={etcd.Url}", $"--secure-port={_port}", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
            $"--tls-cert-file={certificateFile}", $"--tls-private-key-file={keyFile}",
            $"--token-auth-file={Tools.Write("tokens.csv", $"{_token},admin,admin,system:masters")}",
            "--anonymous-auth=false", "--authorization-mode=RBAC", $"--service-account-issuer={Url}",
            $"--service-account-key-file={certificateFile}", $"--service-account-signing-key-file={keyFile}",
            "--disable-admission-plugins=TaintNodesByCondition",
        ];
        return StartAsync(new Daemon(command, Api.IsReadyAsync));
    }

    private string WriteKubeconfig() => Tools.Write(Path.GetFileName(Tools.Kubeconfig), $$$"""
        apiVersion: v1
        kind: Config
        clusters: [{name: test, cluster: {server: "{{{Url}}}", certificate-authority: "{{{Tools.Write("api.pem", Authority.Pem)}}}"}}]
        users: [{name: test, user: {token: "{{{_token}}}"}}]
        contexts: [{name: test, context: {cluster: test, user: test}}]
        current-context: test
        """);

    private Task AddNodeAsync(string name, object[] taints) => Api.CreateAsync("/api/v1/nodes", new
    {
        metadata = new { name, labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name } },
        spec = new { taints },
        status = new { allocatable = new { cpu = "64", memory = "256Gi", pods = "110" } },
    });

    /// <summary>Adds a kind that accepts any content. <see cref="Kubelet"/> issues the certificates.</summary>
    private Task AddCertManagerKindAsync(string kind)
    {
        var plural = $"{kind.ToLowerInvariant()}s";
        var anything = new Dictionary<string, object> { ["type"] = "object", ["x-kubernetes-preserve-unknown-fields"] = true };
        var schema = new Dictionary<string, object> { ["openAPIV3Schema"] = anything };
        return Api.CreateAsync("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", new
        {
            metadata = new { name = $"{plural}.cert-manager.io" },
            spec = new
            {
                group = "cert-manager.io",
                scope = "Namespaced",
                names = new { kind, plural },
                versions = new[] { new { name = "v1", served = true, storage = true, schema } },
            },
        });
    }
}
