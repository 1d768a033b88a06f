using System.Reflection;
using Actors.Entities;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Sagas;

namespace Actors.Tests.Doors;

/// <summary>A user's grain can return what the client has returned to it.</summary>
[Collection(DoorNode.Name)]
public sealed class ClientResultTests(DoorNode node)
{
    /// <summary>These act through the client of their own process.</summary>
    private static readonly Type[] Handles =
    [
        typeof(JobHandle), typeof(LeaderHandle), typeof(LockHandle), typeof(LockSetHandle), typeof(PartitionMembership),
        typeof(SagaHandle), typeof(SagaStart),
    ];

    [Fact]
    public void Every_result_that_is_no_handle_has_a_serializer()
    {
        var methods = typeof(ActorsClient).Assembly.GetExportedTypes().SelectMany(type => type.GetMethods());
        var results = methods.Where(IsAsync).SelectMany(method => OwnTypesIn(method.ReturnType)).ToHashSet();

        Assert.Contains(typeof(LockGrant), results);
        Assert.DoesNotContain(results.Except(Handles), type => !type.IsEnum && !type.IsDefined(typeof(GenerateSerializerAttribute)));
    }

    [Fact]
    public async Task The_outcomes_of_a_batch_keep_their_values_and_errors()
    {
        var error = new ActorsException(new Refusal(ActorsErrorCode.NotFound, "Gone."));
        BatchOutcome<Executed<int>>[] sent = [new(new Executed<int>(Reply: 7, Version: 2, Replayed: true)), new(error)];

        var received = await node.FromGrain.CallAsync(_ => Task.FromResult(sent));

        Assert.Equal(sent[0].Value, received[0].Value);
        Assert.Equal(ActorsErrorCode.NotFound, received[1].Error?.Code);
    }

    private static bool IsAsync(MethodInfo method) => method.Name.EndsWith("Async", StringComparison.Ordinal);

    private static IEnumerable<Type> OwnTypesIn(Type type)
    {
        if (type.IsGenericParameter) return [];
        if (type.GetElementType() is { } element) return OwnTypesIn(element);

        var arguments = type.GetGenericArguments().SelectMany(OwnTypesIn);
        var isOwn = type.Assembly == typeof(ActorsClient).Assembly || type.Assembly == typeof(Refusal).Assembly;
        return isOwn ? arguments.Append(type) : arguments;
    }
}
