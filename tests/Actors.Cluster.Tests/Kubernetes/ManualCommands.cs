using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>The commands in docs/kubernetes.md, each as its words.</summary>
internal static class ManualCommands
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "kubernetes.md")).ReplaceLineEndings("\n");

    public static List<string[]> All => Read(Page);

    public static List<string[]> Under(string heading) => Read(Page.Split($"\n## {heading}\n")[1].Split("\n## ")[0]);

    private static List<string[]> Read(string text) =>
    [
        .. from rest in text.Split("```bash\n").Skip(1)
           from line in rest.Split("```")[0].Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
           let words = line.Split(" # ")[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
           where words.Length > 0
           select words,
    ];
}
