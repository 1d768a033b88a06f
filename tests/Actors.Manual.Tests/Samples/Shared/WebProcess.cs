using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples.Shared;

/// <summary>A web application of this repository as a process, on a free loopback port.</summary>
internal sealed class WebProcess : ServerProcess
{
    private readonly string _project;
    private readonly IReadOnlyDictionary<string, string> _settings;

    internal WebProcess(string project, IReadOnlyDictionary<string, string> settings) : base("web")
    {
        (_project, _settings) = (project, settings);
        Http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{Port}") };
    }

    internal HttpClient Http { get; }

    protected override IReadOnlyList<string> Command()
    {
        // Beside this test's own output: artifacts/bin/<project>/<configuration>/.
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var folder = Path.Combine(output.Parent!.Parent!.FullName, _project, output.Name);
        return
        [
            "dotnet", Path.Combine(folder, $"{_project}.dll"), $"--urls={Http.BaseAddress}", $"--contentRoot={folder}",
            "--environment=Development",
            .. _settings.Select(setting => $"--{setting.Key}={setting.Value}"),
        ];
    }

    // A request would pass through a gateway, and be counted.
    protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
        => Task.FromResult(Output.Contains("Application started", StringComparison.Ordinal));
}
