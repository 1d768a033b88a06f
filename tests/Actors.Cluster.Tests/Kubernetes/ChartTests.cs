using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>What Kubernetes makes of the chart.</summary>
[Collection(nameof(ControlPlane))]
[SecondTier]
public sealed class ChartTests
{
    private readonly ControlPlane _cluster;

    public ChartTests(ControlPlane cluster)
    {
        Requires.Linux(ControlPlane.Programs);
        _cluster = cluster;
    }

    [Fact]
    public async Task Pod_Security_is_enforced_in_these_tests()
    {
        await new Release(_cluster, "enforced").PrepareAsync();
        string[] run = ["kubectl", "-n", "enforced", "run", "plain", "--image=plain:1", "--dry-run=server"];

        await Eventually.ReadAsync(
            () => _cluster.Tools.TryAsync(run),
            result => result.Output.Contains("violates PodSecurity", StringComparison.Ordinal));
    }

    // With more silos than workers, a constraint that counted the tainted node would leave one without a place.
    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task New_settings_roll_out_to_all_workers_beside_a_tainted_node(int replicas)
    {
        var space = $"rollout-{replicas}";
        var release = new Release(_cluster, space);
        await using var kubelet = new Kubelet(_cluster, space);
        await release.PrepareAsync();
        await release.InstallAsync("--set", $"silo.replicas={replicas}");
        var before = await kubelet.RollOutAsync("actors-silo", "silo");

        await release.InstallAsync("--reuse-values", "--set-string", "settings.Actors__Locks__WaitersMax=50");
        var after = await kubelet.RollOutAsync("actors-silo", "silo");

        Assert.Equal(replicas, after.Count);
        Assert.Equal(ControlPlane.Workers, after.Select(pod => pod.Text("spec/nodeName")).Distinct().Order(StringComparer.Ordinal));
        Assert.Empty(after.Select(NameOf).Intersect(before.Select(NameOf)));
        await Eventually.ReadAsync(
            () => _cluster.Api.GetAsync($"/apis/policy/v1/namespaces/{space}/poddisruptionbudgets/actors-silo"),
            budget => budget.Text("status/disruptionsAllowed") == "1");
    }

    [Fact]
    public async Task An_upgrade_with_a_mistake_leaves_the_last_good_release()
    {
        await _cluster.Tools.RequireHelm4Async();
        var release = new Release(_cluster, "typo");
        await release.PrepareAsync();
        await release.InstallAsync();

        var typo = await release.TryInstallAsync("--set", "silo.replicas=5,front.replcas=4");
        var missingKey = await release.TryInstallAsync("--set", "silo.replicas=5,clustering=Redis");

        Assert.Contains("'replcas' not allowed", typo.Output, StringComparison.Ordinal);
        Assert.Contains("The Secret 'actors' has no value for the key 'redis'", missingKey.Output, StringComparison.Ordinal);
        Assert.Contains("clustering cannot change from 'Postgres'", missingKey.Output, StringComparison.Ordinal);
        var history = JsonNode.Parse(await release.HelmAsync("history", "-o", "json"))!;
        Assert.Equal("deployed", Assert.Single(history.AsArray())!.Text("status"));
        var silos = await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/typo/deployments/actors-silo");
        Assert.Equal(("1", "3"), (silos.Text("metadata/generation"), silos.Text("spec/replicas")));
    }

    [Fact]
    public async Task An_upgrade_leaves_the_number_of_front_ends_to_an_autoscaler()
    {
        string[] values = ["--set", Release.FrontImage, "--set", "front.replicas=null"];
        var release = new Release(_cluster, "scaled");
        await release.PrepareAsync();
        await release.InstallAsync(values);
        await _cluster.Tools.RunAsync("kubectl", "-n", "scaled", "scale", "deployment", "actors-client", "--replicas=4");

        await release.InstallAsync([.. values, "--set-string", "settings.Changed=yes"]);

        var fronts = await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/scaled/deployments/actors-client");
        Assert.Equal("4", fronts.Text("spec/replicas"));
    }

    [Fact]
    public async Task The_manuals_upgrade_restores_the_settings_if_Kubernetes_refuses_a_value()
    {
        await _cluster.Tools.RequireHelm4Async();
        var release = new Release(_cluster, "refused");
        await using var kubelet = new Kubelet(_cluster, "refused");
        await release.PrepareAsync();
        await release.InstallAsync("--set-string", "settings.Text=good");
        await kubelet.RollOutAsync("actors-silo", "silo");

        var failed = await release.TryInstallAsync(
            "--rollback-on-failure", "--force-conflicts", "--set-string", "settings.Text=bad,silo.resources.limits.memory=1Mi");

        Assert.Contains("rolled back", failed.Output, StringComparison.Ordinal);
        Assert.Equal("good", (await _cluster.Api.GetAsync("/api/v1/namespaces/refused/configmaps/actors-settings")).Text("data/Text"));
    }

    // The chart of 0.3.0 gave a dependency the name of the release.
    [Fact]
    public async Task An_upgrade_of_a_parent_renames_nothing_unless_asked()
    {
        await new Release(_cluster, "parent").PrepareAsync();
        var parent = _cluster.Tools.WriteParent("{name: actors, version: '*'}", "actors: {silo: {image: 'silo:1', replicas: 0}}");
        string[] install = ["helm", "upgrade", "--install", "shop", parent, "-n", "parent", "--reset-values"];
        await _cluster.Tools.RunAsync([.. install, "--set", "actors.fullnameOverride=shop"]);

        await _cluster.Tools.RunAsync(install);
        var (code, output) = await _cluster.Tools.TryAsync([.. install, "--set", "actors.nameOverride=locks"]);

        await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/parent/deployments/shop-silo");
        Assert.NotEqual(0, code);
        Assert.Contains("Set fullnameOverride to 'shop'", output, StringComparison.Ordinal);
        await _cluster.Tools.RunAsync([.. install, "--set", "actors.fullnameOverride=shop-actors"]);
        await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/parent/deployments/shop-actors-silo");
    }

    [Fact]
    public async Task A_new_dependency_does_not_take_the_objects_of_an_alias_for_its_own()
    {
        const string alias = "{name: actors, version: '*', alias: locks}";
        const string values = "locks: {fullnameOverride: shop, silo: &silo {image: 'silo:1', replicas: 0}}\nactors: {silo: *silo}";
        await new Release(_cluster, "aliased").PrepareAsync();
        string[] install = ["helm", "upgrade", "--install", "shop", "-n", "aliased"];
        await _cluster.Tools.RunAsync([.. install, _cluster.Tools.WriteParent(alias, values)]);

        await _cluster.Tools.RunAsync([.. install, _cluster.Tools.WriteParent($"{alias}, {{name: actors, version: '*'}}", values)]);

        await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/aliased/deployments/shop-actors-silo");
    }

    [Fact]
    public async Task Helm_neither_copies_nor_changes_the_secret()
    {
        const string path = "/api/v1/namespaces/secrets/secrets/actors";
        var release = new Release(_cluster, "secrets");
        await release.PrepareAsync();
        var before = await _cluster.Api.GetAsync(path);

        await release.InstallAsync();
        await release.InstallAsync("--set", Release.FrontImage, "--set", Release.Backups);
        var stored = await release.HelmAsync("get", "all");
        await release.HelmAsync("uninstall");

        Assert.Equal(before.ToJsonString(), (await _cluster.Api.GetAsync(path)).ToJsonString());
        string[] secrets = [release.OwnerToken, "never-used", before.Text("data/owner-token"), before.Text("data/postgres")];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, stored, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Values_stay_text()
    {
        string[] texts =
            ["no", "007", "1e3", "null", "", " a: b # c", "one\n---\ntwo", "\"it's\" \\n", "{{ .Release.Name }}", "$(HOME)", "größe 日本"];
        var settings = texts.Select((text, index) => (Name: $"Text{index}", text)).ToDictionary();
        var values = new { settings, podAnnotations = settings, clusterId = "007", secret = "true", nodeSelector = new { pool = "on" } };
        var release = new Release(_cluster, "123");
        await release.PrepareAsync();

        await release.InstallAsync("-f", _cluster.Tools.Write("text.json", JsonSerializer.Serialize(values)));

        var map = await _cluster.Api.GetAsync("/api/v1/namespaces/123/configmaps/actors-settings");
        var pod = (await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/123/deployments/actors-silo")).At("spec/template")!;
        Assert.All(settings, setting => Assert.Equal(setting.Value, map.Text($"data/{setting.Key}")));
        Assert.All(settings, setting => Assert.Equal(setting.Value, pod.Text($"metadata/annotations/{setting.Key}")));
        Assert.Equal(("007", "on"), (map.Text("data/Actors__ClusterId"), pod.Text("spec/nodeSelector/pool")));
    }

    [Fact]
    public async Task Pods_get_your_labels_annotations_volumes_and_arguments()
    {
        var release = new Release(_cluster, "extended");
        await using var kubelet = new Kubelet(_cluster, "extended");
        await release.PrepareAsync();

        await release.InstallAsync("--set", Release.FrontImage, "--set", Release.Backups, "-f", _cluster.Tools.Write("extended.yaml", """
            podLabels: {azure.workload.identity/use: "true"}
            podAnnotations: {team: bank}
            serviceAccountAnnotations: {role: "007"}
            silo:
              args: [--Actors:Locks:WaitersMax=50, "007"]
              volumes: &volumes [{name: rates, configMap: {name: rates}}]
              volumeMounts: &mounts [{name: rates, mountPath: /rates}]
            backup: {volumes: *volumes, volumeMounts: *mounts}
            """));

        var silo = (await kubelet.RollOutAsync("actors-silo", "silo"))[0];
        var front = (await kubelet.RollOutAsync("actors-client", "client"))[0];
        JsonNode[] pods = [silo, front, await release.StartBackupAsync()];
        Assert.All(pods, pod => Assert.Equal("true", (string?)pod.At("metadata/labels")!["azure.workload.identity/use"]));
        Assert.All(pods, pod => Assert.Equal("bank", pod.Text("metadata/annotations/team")));
        Assert.Equal([true, false, true], pods.Select(MountsRates));
        Assert.Equal(["--Actors:Locks:WaitersMax=50", "007"], ContainerOf(silo).Items("args").Select(word => (string?)word));
        Assert.Empty(ContainerOf(front).Items("args"));
        var account = await _cluster.Api.GetAsync($"/api/v1/namespaces/extended/serviceaccounts/{silo.Text("spec/serviceAccountName")}");
        Assert.Equal("007", account.Text("metadata/annotations/role"));

        static bool MountsRates(JsonNode pod) => ContainerOf(pod).Items("volumeMounts").Any(mount => mount.Text("mountPath") == "/rates");
    }

    [Theory]
    [InlineData("usual", "Other=1", 120)]
    [InlineData("longer", "DOTNET_SHUTDOWNTIMEOUTSECONDS=3600", 3600)]
    [InlineData("spelt", "shutdownTimeoutSeconds=0600", 600)]
    public async Task A_program_is_not_process_1_and_has_its_time_to_stop(string space, string setting, int seconds)
    {
        var release = new Release(_cluster, space);
        await release.PrepareAsync();

        await release.InstallAsync("--set", Release.FrontImage, "--set-string", $"settings.{setting}");

        var settings = (await _cluster.Api.GetAsync($"/api/v1/namespaces/{space}/configmaps/actors-settings"))["data"]!.AsObject();
        var timeout = Assert.Single(settings, entry => entry.Key.EndsWith("shutdownTimeoutSeconds", StringComparison.OrdinalIgnoreCase));
        Assert.Equal(seconds, int.Parse((string)timeout.Value!, CultureInfo.InvariantCulture));
        var deployments = await _cluster.Api.ListAsync($"/apis/apps/v1/namespaces/{space}/deployments");
        Assert.Equal(2, deployments.Count);
        Assert.All(deployments.Select(deployment => deployment.At("spec/template")!), pod =>
        {
            var preStop = (int)ContainerOf(pod).At("lifecycle/preStop/sleep/seconds")!;
            Assert.True((int)pod.At("spec/terminationGracePeriodSeconds")! > seconds + preStop);
            Assert.Equal("true", pod.Text("spec/shareProcessNamespace"));
        });
    }

    [Fact]
    public async Task The_manuals_upgrade_waits_as_long_as_a_silo_may_start()
    {
        var release = new Release(_cluster, "patient");
        await release.PrepareAsync();
        await release.InstallAsync();
        var silos = await _cluster.Api.GetAsync("/apis/apps/v1/namespaces/patient/deployments/actors-silo");
        var probe = ContainerOf(silos.At("spec/template")!)["startupProbe"]!;
        var startSeconds = (int)probe["periodSeconds"]! * (int)probe["failureThreshold"]!;

        var upgrades = ManualCommands.All.Where(command => command.Contains("--rollback-on-failure")).ToList();

        Assert.True((int)silos.At("spec/progressDeadlineSeconds")! > startSeconds);
        Assert.NotEmpty(upgrades);
        Assert.All(upgrades, command =>
        {
            var timeout = command.SkipWhile(word => word != "--timeout").ElementAt(1);
            Assert.True(int.Parse(timeout.TrimEnd('m'), CultureInfo.InvariantCulture) * 60 > startSeconds);
        });
    }

    // The manual upgrades the silos first.
    [Fact]
    public async Task A_new_image_of_the_silos_replaces_no_front_end()
    {
        var release = new Release(_cluster, "ordered");
        await release.PrepareAsync();
        await release.InstallAsync("--set", Release.FrontImage);

        await release.InstallAsync("--set", Release.FrontImage, "--set", "silo.image=silo:2");

        var deployments = await _cluster.Api.ListAsync("/apis/apps/v1/namespaces/ordered/deployments");
        var generations = deployments.Select(deployment => (NameOf(deployment), deployment.Text("metadata/generation")));
        Assert.Equal([("actors-client", "1"), ("actors-silo", "2")], generations);
    }

    [Fact]
    public async Task With_the_templates_values_the_Service_leads_to_the_application()
    {
        var values = Path.Combine(Repository.Root, "src", "Actors.Templates", "actors-app", "deploy", "values.yaml");
        await new Release(_cluster, "template").PrepareAsync();

        await _cluster.Tools.RunAsync("helm", "install", "actors", Tools.Chart, "-n", "template", "-f", values);

        var selector = (await _cluster.Api.GetAsync("/api/v1/namespaces/template/services/actors")).At("spec/selector");
        var silos = Assert.Single(await _cluster.Api.ListAsync("/apis/apps/v1/namespaces/template/deployments"));
        Assert.True(JsonNode.DeepEquals(selector, silos.At("spec/template/metadata/labels")));
        Assert.Equal("registry.example.com/app:1", ContainerOf(silos.At("spec/template")!).Text("image"));
    }

    [Fact]
    public async Task Network_policies_allow_webhooks_and_clients_but_keep_callers_from_silos()
    {
        var release = new Release(_cluster, "network");
        await release.PrepareAsync();
        await release.InstallAsync("--set", Release.FrontImage, "--set", Release.Backups);
        var policies = (await _cluster.Api.ListAsync("/apis/networking.k8s.io/v1/namespaces/network/networkpolicies"))
            .ToDictionary(NameOf, policy => policy["spec"]!);

        var anywhere = PortsOf(policies["actors-silo"].Items("egress").Where(rule => rule["to"] is null));
        Assert.Superset(new HashSet<string> { "53", "80", "443", "5432" }, anywhere.ToHashSet());
        Assert.Equal(["30000"], PortsFor("actors-silo", "may-connect"));
        Assert.Empty(PortsFor("actors-silo", "may-call"));
        Assert.Equal(["7400"], PortsFor("actors-client", "may-call"));
        Assert.Empty(policies["actors-backup"].Items("ingress"));

        IEnumerable<string> PortsFor(string policy, string label)
            => PortsOf(policies[policy].Items("ingress").Where(rule => rule.Text("from").Contains(label, StringComparison.Ordinal)));

        static IEnumerable<string> PortsOf(IEnumerable<JsonNode> rules)
            => rules.SelectMany(rule => rule.Items("ports")).Select(port => port.Text("port"));
    }

    private static JsonNode ContainerOf(JsonNode pod) => pod.Items("spec/containers").Single();

    private static string NameOf(JsonNode item) => item.Text("metadata/name");
}
