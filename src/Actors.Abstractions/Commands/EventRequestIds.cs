using System.Collections.Immutable;

namespace Actors.Commands;

/// <summary>The request ids of the commands that subscriptions send. They end with the command's name.</summary>
internal static class EventRequestIds
{
    private const string Prefix = "subscription/";

    internal static string Of(string subscription, Guid eventId, string command) => $"{Prefix}{subscription}/{eventId}/{command}";

    /// <summary>
    /// Returns the call as it is sent under each name of its command, in their order; none if no subscription has sent it.
    /// </summary>
    internal static ImmutableArray<CommandCall> Under(CommandCall call, ImmutableArray<string> names)
    {
        if (call is not { IgnoresBody: true, RequestId: { } id } || !id.StartsWith(Prefix, StringComparison.Ordinal)) return [];
        if (!id.EndsWith($"/{call.Command}", StringComparison.Ordinal)) return [];

        var stem = id[..^call.Command.Length];
        return [.. names.Append(call.Command).Distinct().Select(name => call with { Command = name, RequestId = stem + name })];
    }
}
