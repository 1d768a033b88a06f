using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>What Istio, Compose, Prometheus and a network plugin require of deploy/. No test runs these programs.</summary>
public sealed class DeployBehaviorTests
{
    private const string Name = "app.kubernetes.io/name";

    // Istio's definition of a VirtualService refuses durations below 1 ms. A route without a timeout has none.
    [Fact]
    public void Istio_routes_have_no_timeout()
    {
        var routes = Find("istio", "VirtualService").Single()["spec"]["http"].Items;
        Assert.All(routes, route => Assert.False(route["timeout"].Exists));
    }

    // Both counters include 503, with which a healthy front end sheds load. The second is 5 by default.
    [Fact]
    public void Istio_ejects_no_front_end_for_a_response()
    {
        var detection = Find("istio", "DestinationRule").Single()["spec"]["trafficPolicy"]["outlierDetection"];
        Assert.Equal(0, detection["consecutiveGatewayErrors"].Number);
        Assert.Equal(0, detection["consecutive5xxErrors"].Number);
    }

    [Fact]
    public void Sidecars_can_reach_istiod()
        => Assert.Contains(15012, Find("istio", "NetworkPolicy").SelectMany(policy => PortsOf(policy["spec"]["egress"].Items)));

    [Theory]
    [InlineData(80)]
    [InlineData(443)]
    public void Silos_can_call_webhooks(int port)
        => Assert.Contains(port, PortsOf(SiloPolicy["egress"].Items.Where(rule => !rule["to"].Exists)));

    [Fact]
    public void Applications_in_labeled_namespaces_can_reach_the_gateway()
    {
        var labels = from rule in SiloPolicy["ingress"].Items
                     where PortsOf([rule]).Contains(30000)
                     from peer in rule["from"].Items
                     where peer["namespaceSelector"].Exists
                     select peer["namespaceSelector"]["matchLabels"].Entries.Single().Key;
        Assert.Equal(["actors.example.com/may-connect"], labels);
    }

    // Builds of one tag run at the same time, and all but one can fail with "already exists".
    [Theory]
    [InlineData("actors-silo:")]
    [InlineData("actors-client:")]
    public void Compose_builds_an_image_once_and_never_pulls_it(string image)
    {
        var services = Yaml.Read("compose.yaml").Single()["services"].Values
            .Where(service => service["image"].Text.StartsWith(image, StringComparison.Ordinal))
            .ToList();
        Assert.Single(services, service => service["build"].Exists);
        Assert.All(services.Where(service => !service["build"].Exists), service => Assert.Equal("never", service["pull_policy"].Text));
    }

    [Fact]
    public void Compose_sends_Jaeger_only_traces()
    {
        var senders = Yaml.Read("compose.yaml").Single()["services"].Values.Select(service => service["environment"])
            .Where(variables => variables["OTEL_EXPORTER_OTLP_ENDPOINT"].Exists)
            .ToList();
        Assert.NotEmpty(senders);
        Assert.All(senders, variables => Assert.Equal("none", variables["OTEL_METRICS_EXPORTER"].Text));
        Assert.All(senders, variables => Assert.Equal("none", variables["OTEL_LOGS_EXPORTER"].Text));
    }

    [Fact]
    public void Pods_are_scraped_as_the_jobs_that_alerts_select()
    {
        var rules = Yaml.Read("prometheus/kubernetes.yaml").Single()["scrape_configs"].Items.Single()["relabel_configs"].Items;
        var job = rules.Single(rule => rule["target_label"] is { Exists: true, Text: "job" });
        Assert.Equal("__meta_kubernetes_pod_label_app_kubernetes_io_name", job["source_labels"].Items.Single().Text);

        var names = Find("kubernetes", "Deployment").Select(one => one["spec"]["template"]["metadata"]["labels"][Name].Text).ToList();
        Assert.Equal(2, names.Count);
        Assert.All(names, name => Assert.Contains(Boards.Expressions, one => one.Expression == $"up{{job=\"{name}\"}} == 0"));
    }

    [Fact]
    public void Dashboards_show_no_other_service_by_default()
        => Assert.All(Boards.All, board =>
        {
            var variables = board.GetProperty("templating").GetProperty("list").EnumerateArray();
            var job = variables.Single(variable => variable.GetProperty("name").GetString() == "job");
            var all = new Regex($"^({job.GetProperty("allValue").GetString()})$");
            Assert.Matches(all, "actors-silo");
            Assert.Matches(all, "actors-client");
            Assert.DoesNotMatch(all, "orders");
        });

    [Fact]
    public void Metrics_that_other_services_have_too_are_filtered_by_job()
    {
        var shared = Boards.Expressions
            .Where(one => Boards.MetricsOf(one.Expression).Any(name => !name.StartsWith("actors_", StringComparison.Ordinal)))
            .ToList();
        Assert.NotEmpty(shared);
        Assert.All(shared, one => Assert.Contains("job=", one.Expression, StringComparison.Ordinal));
    }

    [Fact]
    public void The_chart_has_the_version_of_the_programs()
    {
        var version = Yaml.Read("helm/actors/Chart.yaml").Single()["appVersion"].Text;
        var properties = File.ReadAllText(Path.Combine(Repository.Root, "Directory.Build.props"));
        Assert.Contains($"<Version>{version}</Version>", properties, StringComparison.Ordinal);
    }

    private static Yaml SiloPolicy
        => Find("kubernetes", "NetworkPolicy").Single(policy => policy["metadata"]["name"].Text == "actors-silo")["spec"];

    private static IEnumerable<int> PortsOf(IEnumerable<Yaml> rules)
        => rules.SelectMany(rule => rule["ports"].Items).Select(port => port["port"].Number);

    /// <summary>The objects of a kind that <c>kubectl apply -k</c> finds in a folder.</summary>
    private static IEnumerable<Yaml> Find(string folder, string kind)
        => Yaml.Read($"{folder}/kustomization.yaml").Single()["resources"].Items
            .SelectMany(file => Yaml.Read($"{folder}/{file.Text}"))
            .Where(one => one["kind"].Text == kind);
}
