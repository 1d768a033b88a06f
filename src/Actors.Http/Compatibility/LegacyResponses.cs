using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Hosting;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Compatibility;

/// <summary>
/// Responses as 0.1.0 sent them. They are opt-in, because the OpenAPI document of 0.2.0 promises that these members are never null.
/// </summary>
internal static class LegacyResponses
{
    private static readonly Dictionary<Type, string[]> NullMembers = new()
    {
        [typeof(ListBody<>)] = ["nextCursor"],
        [typeof(LeaderBodies.LeaderBody)] = ["value"],
        [typeof(LeaderBodies.ResignedBody)] = ["endedTerm", "successor", "successorTerm"],
        [typeof(LeaderBodies.RoleBody)] = ["leader", "value", "expiresAt"],
        [typeof(LeaderBodies.TermBody)] = ["to", "end", "gapMs"],
        [typeof(LeaderBodies.YieldBody)] = ["until"],
        [typeof(PartitionBodies.MemberBody)] = ["expiresAt"],
        [typeof(PartitionBodies.PartitionBody)] = ["owner"],
    };

    internal static JsonSerializerOptions Options { get; } = new(JsonReplies.Options)
    {
        TypeInfoResolver = JsonReplies.Options.TypeInfoResolver!.WithAddedModifier(KeepNulls),
    };

    internal static bool AreOn(HttpContext context)
        => context.RequestServices.GetRequiredService<IOptions<ActorsHttpOptions>>().Value.LegacyResponses;

    private static void KeepNulls(JsonTypeInfo body)
    {
        var type = body.Type.IsGenericType ? body.Type.GetGenericTypeDefinition() : body.Type;
        foreach (var name in NullMembers.GetValueOrDefault(type, []))
        {
            body.Properties.Single(member => member.Name == name).ShouldSerialize = static (_, _) => true;
        }
    }
}
