using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>A silo or front end with the settings of its pod. Only its addresses differ: they are free ports on loopback.</summary>
internal sealed class PodProcess : ServerProcess
{
    private readonly Container _container;
    private readonly string _probePath;

    public PodProcess(Container container, string authority) : base("pod")
    {
        _container = container;
        var probe = container.Spec.At("readinessProbe/httpGet")!;
        var port = container.Spec.Items("ports").Single(one => one.Text("name") == probe.Text("port")).Text("containerPort");
        var scheme = probe.Text("scheme").ToLowerInvariant();

        // Only this form listens on both families, and also starts on a kernel without IPv6.
        Assert.Equal($"{scheme}://*:{port}", container.Variables["Actors__Http__Urls"]);

        Url = $"{scheme}://127.0.0.1:{Port}";
        Http = KubernetesApi.CreateClient(Url, authority);
        _probePath = probe.Text("path");
        container.Set("Actors__Http__Urls", Url);
        foreach (var name in new[] { "Actors__Silo__Port", "Actors__Silo__GatewayPort" }.Where(container.Variables.ContainsKey))
        {
            container.Set(name, $"{LoopbackPorts.Next()}");
        }
    }

    public string Url { get; }

    /// <summary>Calls it without a token.</summary>
    public HttpClient Http { get; }

    protected override IReadOnlyDictionary<string, string> Variables => _container.Variables;

    protected override IReadOnlyList<string> Command()
    {
        var project = _container.Spec.Text("image").Contains("actors-client:", StringComparison.Ordinal) ? "Actors.Web" : "Actors.Silo";
        return ["dotnet", Path.Combine(Container.Built(project), $"{project}.dll")];
    }

    protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
        => KubernetesApi.IsOkAsync(Http, _probePath, cancellationToken);
}
