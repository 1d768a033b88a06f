using System.Reflection;

namespace Actors.Hosting;

/// <summary>
/// The tool of Microsoft.Extensions.ApiDescription.Server, which starts the application in each build to read its endpoints. Actors does
/// no work there.
/// </summary>
internal static class BuildTool
{
    /// <summary>The documentation of ASP.NET Core tells applications to look for this name.</summary>
    internal const string Name = "GetDocument.Insider";

    private static readonly bool IsEntry = Assembly.GetEntryAssembly()?.GetName().Name == Name;

    /// <summary>Lets a test act as the tool.</summary>
    internal static AsyncLocal<bool> IsSimulated { get; } = new();

    internal static bool IsRunning => IsEntry || IsSimulated.Value;
}
