using System.Text.Json;

namespace Actors.Hosting;

/// <summary>Refuses a process in which JSON cannot use reflection. It would start, and then fail requests.</summary>
internal static class JsonReflection
{
    private const string IsOff = "Actors needs reflection for JSON, but JsonSerializerIsReflectionEnabledByDefault is false. "
        + "PublishTrimmed and PublishAot turn it off, and Actors supports neither. Remove these properties from the project file.";

    /// <summary>Lets a test turn the switch off, which .NET reads only once in a process.</summary>
    internal static AsyncLocal<bool> IsSimulatedOff { get; } = new();

    internal static void Check()
    {
        if (JsonSerializer.IsReflectionEnabledByDefault && !IsSimulatedOff.Value) return;
        throw new ActorsSetupException(IsOff);
    }
}
