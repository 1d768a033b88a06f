using Actors.Leaders;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Leaders;

/// <summary>Several leader services in one process.</summary>
public sealed class SharedRoleTests
{
    [Fact]
    public void A_second_service_for_a_role_is_refused_because_only_one_would_run()
    {
        var services = new ServiceCollection().AddLeaderService<Mailer>("primary");
        var refused = Assert.Throws<InvalidOperationException>(() => services.AddLeaderService<Cleaner>("primary"));
        Assert.Contains("Mailer and Cleaner both have the role 'primary'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_service_can_have_several_roles_and_several_candidates_for_one()
    {
        var services = new ServiceCollection().AddLeaderService<Mailer>("primary").AddLeaderService<Cleaner>("Primary");
        Assert.Null(Record.Exception(() => services.AddLeaderService<Mailer>("mail").AddLeaderService<Mailer>("primary")));
    }

    private sealed class Mailer : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping) => Task.CompletedTask;
    }

    private sealed class Cleaner : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping) => Task.CompletedTask;
    }
}
