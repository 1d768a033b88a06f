using Actors.Tests.Testing;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Clustering;

/// <summary>A connection between two healthy silos can close with messages in it. All calls of a grain then wait for one look-up.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(LostDirectoryCallTests))]
public sealed class LostDirectoryCallTests
{
    [Fact]
    public async Task Calls_outlast_a_look_up_and_a_registration_that_get_no_answer()
    {
        var losses = new DirectoryLosses();
        var builder = new InProcessTestClusterBuilder(2).AddActors();
        builder.Options.UseDistributedGrainDirectory = true;
        builder.ConfigureSilo((_, silo) => silo.Services
            .AddSingleton<IIncomingGrainCallFilter>(losses)
            .PostConfigure<ActorsClientOptions>(client => client.CallTimeout = new ActorsClientOptions().CallTimeout));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);

        Assert.All(await SiloCrashTests.AddToAllAsync(cluster.Silos[0].Client()), count => Assert.Equal(1, count));

        Assert.Equal(["LookupAsync", "RegisterAsync"], losses.Lost.Order());
    }

    /// <summary>Never answers the first call of each method about a counter.</summary>
    private sealed class DirectoryLosses : IIncomingGrainCallFilter
    {
        internal HashSet<string> Lost { get; } = [];

        public Task Invoke(IIncomingGrainCallContext context) => Loses(context) ? new TaskCompletionSource().Task : context.Invoke();

        private bool Loses(IIncomingGrainCallContext context)
        {
            if (context.InterfaceMethod.DeclaringType!.Name != "IGrainDirectoryPartition") return false;
            if (context.MethodName is not ("LookupAsync" or "RegisterAsync")) return false;
            if (!$"{context.Request.GetArgument(1)}".Contains("entity/counter", StringComparison.Ordinal)) return false;
            lock (Lost) return Lost.Add(context.MethodName);
        }
    }
}
