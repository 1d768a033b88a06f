using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>The container of a pod, with folders of this machine in place of its volumes.</summary>
internal sealed class Container(JsonNode spec)
{
    public JsonNode Spec => spec;

    /// <summary>The local folder of each mount path.</summary>
    public Dictionary<string, string> Mounts { get; } = [];

    public Dictionary<string, string> Variables { get; } = [];

    public string[] Command => [.. spec.Items("command").Concat(spec.Items("args")).Select(word => Localize(word.ToString()))];

    /// <summary>The folder of a program as it was built beside these tests.</summary>
    public static string Built(string project)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.Combine(output.Parent!.Parent!.FullName, project, output.Name);
    }

    /// <summary>The variables that put <c>actors</c> and <c>pg_dump</c> into PATH, as in the image of the command.</summary>
    public static Dictionary<string, string> WithCommand(Dictionary<string, string> variables)
    {
        string?[] path = [Built("Actors.Cli"), ServerBinaries.FindPostgres(), Environment.GetEnvironmentVariable("PATH")];
        return new Dictionary<string, string>(variables)
        {
            ["PATH"] = string.Join(Path.PathSeparator, path),
            ["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..")),
        };
    }

    /// <summary>Runs the command of a job.</summary>
    public Task<(int Code, string Output)> RunAsync(Tools tools) => tools.TryAsync(["env", .. Command], WithCommand(Variables));

    public void Set(string name, string value) => Variables[name] = Localize(value);

    private string Localize(string value)
    {
        var mount = Mounts.Keys.FirstOrDefault(path => value.StartsWith($"{path}/", StringComparison.Ordinal));
        return mount is null ? value : Mounts[mount] + value[mount.Length..];
    }
}
