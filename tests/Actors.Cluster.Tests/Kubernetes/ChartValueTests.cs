using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Mistakes in the chart's values. These tests need only Helm.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class ChartValueTests
{
    [Theory]
    [InlineData("silos: {replicas: 5}", "'silos' not allowed")]
    [InlineData("silo: {replica: 5}", "'replica' not allowed")]
    [InlineData("silo: {replicas: -1}", "/silo/replicas")]
    [InlineData("silo: {resources: {limit: {memory: 1Gi}}}", "'limit' not allowed")]
    [InlineData("front: {resources: {limits: {memroy: 1Gi}}}", "'memroy' not allowed")]
    [InlineData("front: {resources: {limits: {memory: 512m}}}", "/front/resources/limits/memory")]
    [InlineData("front: {image: 'registry:5000/no-tag'}", "/front/image")]
    [InlineData("tolerations: [{kye: a}]", "'kye' not allowed")]
    [InlineData("imagePullSecrets: [registry]", "/imagePullSecrets/0")]
    [InlineData("clustering: Embedded", "'Postgres', 'Redis'")]
    [InlineData("tls: {https: 'false'}", "want boolean")]
    [InlineData("tls: null", "'tls'")]
    [InlineData("networkPolicy: {egressPorts: [70000]}", "/networkPolicy/egressPorts/0")]
    [InlineData("backup: {keep: 0}", "/backup/keep")]
    [InlineData("backup: {schedule: nightly}", "/backup/schedule")]
    [InlineData("backup: {image: 'actors-cli:0.9.0'}", "Backups need backup.image and backup.claim")]
    [InlineData("{front: {image: 'web:1'}, tls: {siloSecret: mine}}", "Set both tls.siloSecret and tls.frontSecret")]
    [InlineData("settings: {DOTNET_GCHeapHardLimit: 0x20000000}", "want string")]
    [InlineData("settings: {'Actors:Http:AllowUnauthenticated': 'true'}", "Actors:Http:AllowUnauthenticated")]
    [InlineData("settings: {Actors__Http__AllowUnauthenticated: 'true'}", "callers always need a token")]
    [InlineData("settings: {ASPNETCORE_ACTORS__HTTP__ALLOWUNAUTHENTICATED: 'true'}", "callers always need a token")]
    [InlineData("silo: {secretSettings: {Actors__Security__OwnerTokenFile: other}}", "callers always need a token")]
    [InlineData("settings: {Actors__Silo__AllowPlain: 'true'}", "is set by the chart")]
    [InlineData("silo: {secretSettings: {ConnectionStrings__actors_postgres: other}}", "is set by the chart")]
    [InlineData("enabled: false", "condition: actors.enabled")]
    [InlineData("fullnameOverride: My_Name", "'My_Name' must start with a letter")]
    [InlineData("settings: {Actors__Storage__SecretKeys__0: abc}", "is a secret")]
    [InlineData("settings: {Actors__Sagas__KeySecret: abc}", "is a secret")]
    [InlineData("settings: {Actors__Sagas__Secrets__stripe: abc}", "is a secret")]
    [InlineData("silo: {secretSettings: {Actors__Storage__SecretKeys__0_FILE: key}}", "ends in _FILE")]
    [InlineData("silo: {args: ['--Actors:Http:AllowUnauthenticated=true']}", "callers always need a token")]
    [InlineData("front: {args: ['/Actors:ClusterId', other]}", "is set by the chart")]
    [InlineData("silo: {args: ['Actors:Storage:SecretKeys:0=abc']}", "is a secret")]
    [InlineData("silo: {args: ['--shutdownTimeoutSeconds=600']}", "Set settings.DOTNET_SHUTDOWNTIMEOUTSECONDS")]
    [InlineData("settings: {DOTNET_SHUTDOWNTIMEOUTSECONDS: 10m}", "Use a whole number of seconds")]
    [InlineData("podLabels: {app.kubernetes.io/name: mine}", "podLabels.app.kubernetes.io/name is set by the chart")]
    [InlineData("silo: {volumes: [{name: tls, emptyDir: {}}]}", "silo.volumes has the name 'tls'")]
    [InlineData("backup: {volumeMounts: [{name: ca, mountPath: /ca}]}", "backup.volumes has no volume 'ca'")]
    [InlineData("restore: {from: 2026-03-01T030000Z}", "restore.from needs backup.image and backup.claim")]
    [InlineData("restore: {from: /backups/actors/monday}", "/restore/from")]
    public async Task A_mistake_is_named(string values, string message)
    {
        Requires.Posix("helm");
        using var tools = new Tools();
        await tools.RequireHelm4Async();
        var file = tools.Write("values.yaml", values);

        var (code, output) = await tools.TryAsync(
            ["helm", "template", "actors", Tools.Chart, "-a", "cert-manager.io/v1", "--set", Release.SiloImage, "-f", file]);

        Assert.NotEqual(0, code);
        Assert.Contains(message, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_that_is_missing_is_named_at_once()
    {
        Requires.Posix("helm");
        using var tools = new Tools();

        var (_, output) = await tools.TryAsync(["helm", "template", "7.actors", Tools.Chart]);

        Assert.Contains("silo.image is missing", output, StringComparison.Ordinal);
        Assert.Contains("cert-manager is missing", output, StringComparison.Ordinal);
        Assert.Contains("must start with a letter", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_values_in_the_manual_are_accepted()
    {
        Requires.Posix("helm");
        using var tools = new Tools();
        var path = Path.Combine(Repository.Root, "docs", "kubernetes.md");
        var page = await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken);
        var blocks = page.Split("```yaml\n").Skip(1).Select(rest => rest.Split("```")[0]).ToList();
        Assert.True(blocks.Count >= 3, $"Only {blocks.Count} examples were found.");

        var files = blocks.Select((block, index) => $"--values={tools.Write($"{index}.yaml", block)}");
        var output = await tools.RunAsync(["helm", "template", "actors", Tools.Chart, "-a", "cert-manager.io/v1", .. files]);

        Assert.Contains("kind: CronJob", output, StringComparison.Ordinal);
    }
}
